package io.mycelium.benchmarks.infrastructure;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.benchmarks.BenchRun;
import io.mycelium.benchmarks.measure.Row;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("network")
final class NetworkBenchEndToEnd {
  @Test
  void overlay_isComparedWithPlainWireGuard(@TempDir Path temp) throws Exception {
    assertThat(new BenchRun(temp).rows("network"))
        .filteredOn(row -> row.baseline() != null)
        .extracting(Row::metric)
        .containsExactly("overlay throughput", "time for 1 GB");
  }
}
