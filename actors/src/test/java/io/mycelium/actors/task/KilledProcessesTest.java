package io.mycelium.actors.task;

import static io.mycelium.actors.task.Tasks.SEARCH;
import static io.mycelium.actors.task.Tasks.TASK;
import static io.mycelium.actors.task.Tasks.node;
import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.actors.event.Cause;
import io.mycelium.actors.event.TaskOrigin;
import io.mycelium.actors.instance.AttemptFiles;
import io.mycelium.actors.instance.RunnerReport;
import io.mycelium.actors.instance.TaskFile;
import io.mycelium.actors.task.body.BodyDigest;
import io.mycelium.actors.task.body.NetworkTask;
import io.mycelium.actors.task.body.Scheduling;
import io.mycelium.distribution.Digest;
import io.mycelium.runtime.exec.KilledMarker;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The end of an attempt whose program has succeeded, but had processes killed. */
final class KilledProcessesTest {
  private static final AttemptFiles FILES =
      new AttemptFiles(
          List.of(Tasks.BOOK, new TaskFile(KilledMarker.NAME, 0, Digest.of(new byte[0]))), null);

  private static TaskEvent end(NetworkTask body, Cause cause) {
    TaskState running =
        TaskDecisions.fold(
            new TaskState.Absent(),
            List.of(
                new TaskEvent.Submitted(TASK, body, BodyDigest.of(body), cause),
                new TaskEvent.Placed(1, node(1), 1, List.of()),
                new TaskEvent.Running(1, List.of(Tasks.lease(1, node(1), SEARCH)))));
    RunnerReport success = new RunnerReport.Succeeded(TASK, 1, new byte[0], FILES);
    return TaskDecisions.report(running, success, Tasks.fleetOf(1)).getFirst();
  }

  private static Cause step(String trace) {
    return new Cause("ada", TaskOrigin.Step.COMMAND, null, trace);
  }

  @Test
  void task_fails_keepsItsOutputs_andNamesTheOption() {
    for (Cause cause : List.of(Tasks.CAUSE, step("reused-task"), step("job.books request"))) {
      assertThat(end(Tasks.search(), cause))
          .isInstanceOfSatisfying(
              TaskEvent.Failed.class,
              failed -> {
                assertThat(failed.reason()).contains("[program-failed]", "--allow-killed");
                assertThat(failed.files()).isEqualTo(FILES);
              });
    }
    assertThat(end(Tasks.with("retries=1"), Tasks.CAUSE))
        .isInstanceOf(TaskEvent.AttemptFailed.class);
  }

  @Test
  void task_thatAllowsIt_orIsAStepOfARun_succeeds() {
    Scheduling allowed =
        new Scheduling(
            0, 0, null, List.of(), 0, List.of(), 2, null, null, null, null, true, null, null);
    NetworkTask body = Tasks.search(Tasks.work("search").with(allowed.unbatched().immediate()));

    assertThat(end(body, Tasks.CAUSE)).isInstanceOf(TaskEvent.Succeeded.class);
    assertThat(end(Tasks.search(), step("run-1 request"))).isInstanceOf(TaskEvent.Succeeded.class);
  }
}
