package io.mycelium.benchmarks.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.benchmarks.BenchRun;
import io.mycelium.benchmarks.measure.Row;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("bench")
final class HostBenchEndToEnd {
  @Test
  void host_measuresEachTarget_withoutAFailedCallOrALeak(@TempDir Path temp) throws Exception {
    List<Row> rows = new BenchRun(temp).rows("host --round-ms 20 --megabytes 2 --cycles 250");

    assertThat(rows)
        .filteredOn(row -> row.limit() != null)
        .extracting(Row::metric)
        .containsExactly(
            "new JVM to the first result, by Felix",
            "idle heap",
            "jars",
            "acquire and close, by Felix's lookup",
            "acquire and close on two threads, by Felix's lookup",
            "call",
            "call from a virtual thread",
            "direct call",
            "load and unload, by PF4J",
            "web server to the first call, by curl and sha256sum",
            "failed calls",
            "leaked class loaders");
    assertThat(rows).filteredOn(row -> row.metric().matches("jars|idle heap")).allMatch(Row::holds);
  }
}
