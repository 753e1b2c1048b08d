package io.mycelium.benchmarks.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.benchmarks.BenchRun;
import io.mycelium.benchmarks.measure.Row;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("bench")
final class WorkersBenchEndToEnd {
  @Test
  void workers_runAJobAndAResident_andComeBackAfterTheirMembersRestart(@TempDir Path temp)
      throws Exception {
    assertThat(new BenchRun(temp).rows("workers --workers 20 --idle 4 --items 100"))
        .filteredOn(row -> row.limit() != null)
        .extracting(Row::metric)
        .containsExactly(
            "join --worker to ready",
            "idle worker: resident memory",
            "idle worker: processor time",
            "idle worker: traffic",
            "idle worker: the same on a metered link",
            "member: processor time",
            "member: heap for each idle worker",
            "all back after the member's restart",
            "attempts repeated after the restart",
            "time per item, by that on three");
  }
}
