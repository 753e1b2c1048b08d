package io.mycelium.benchmarks.program;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.benchmarks.BenchRun;
import io.mycelium.benchmarks.measure.Row;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("bench")
final class ServiceBenchEndToEnd {
  @Test
  void service_losesNoRequestInAnUpdateOrADrain(@TempDir Path temp) throws Exception {
    assertThat(new BenchRun(temp).rows("service --seconds 1"))
        .filteredOn(row -> row.metric().startsWith("failed requests"))
        .extracting(Row::value)
        .containsExactly(0.0, 0.0);
  }
}
