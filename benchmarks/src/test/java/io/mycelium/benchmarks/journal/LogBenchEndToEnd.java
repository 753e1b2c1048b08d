package io.mycelium.benchmarks.journal;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.benchmarks.BenchRun;
import io.mycelium.benchmarks.measure.Row;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("bench")
final class LogBenchEndToEnd {
  @Test
  void log_onH2_hasARowForEachTarget(@TempDir Path temp) throws Exception {
    assertThat(new BenchRun(temp).rows("log --store h2 --events 2000 --tasks 2000"))
        .filteredOn(row -> row.limit() != null)
        .extracting(Row::metric)
        .containsExactly(
            "h2: persisted command of 200 entities, by a bare insert",
            "h2: replay of 2000 events, by a bare read",
            "h2: replay of 2000 events, growth of the heap",
            "first page of 2000 tasks, by that of 1000",
            "audit verify of an export, for each event");
  }

  @Test
  void taskList_onTwoLogs_comparesTheStartAndEachFirstQuery(@TempDir Path temp) throws Exception {
    assertThat(new BenchRun(temp).rows("task-list --events 200000"))
        .filteredOn(row -> row.limit() != null)
        .extracting(Row::metric)
        .hasSize(6)
        .contains("audit why of the last task, 200000 events by 20000");
  }

  @Test
  void taskList_withErase_comparesTwoFleets(@TempDir Path temp) throws Exception {
    assertThat(new BenchRun(temp).rows("task-list --erase --tasks 2000"))
        .extracting(Row::metric)
        .contains("erasing one of 2000 tasks, by one of 200");
  }
}
