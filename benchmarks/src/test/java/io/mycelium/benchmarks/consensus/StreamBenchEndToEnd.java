package io.mycelium.benchmarks.consensus;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.benchmarks.BenchRun;
import io.mycelium.benchmarks.measure.Row;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("bench")
final class StreamBenchEndToEnd {
  @Test
  void stream_isComparedWithASocketInBothTiers(@TempDir Path temp) throws Exception {
    assertThat(new BenchRun(temp).rows("consensus stream"))
        .filteredOn(row -> row.baseline() != null)
        .extracting(Row::metric)
        .containsExactly("stream in the tier layer", "stream in the tier process");
  }
}
