package io.mycelium.benchmarks.journal;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.benchmarks.BenchRun;
import io.mycelium.benchmarks.measure.Row;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("bench")
final class DashboardBenchEndToEnd {
  @Test
  void dashboard_hasARowForEachTarget(@TempDir Path temp) throws Exception {
    assertThat(new BenchRun(temp).rows("dashboard --nodes 10 --tasks 1000"))
        .filteredOn(row -> row.limit() != null)
        .extracting(Row::metric)
        .containsExactly(
            "move of the time slider", "first page: 10 nodes", "first page: 1000 tasks");
  }
}
