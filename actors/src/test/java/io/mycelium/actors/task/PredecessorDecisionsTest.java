package io.mycelium.actors.task;

import static io.mycelium.actors.task.Tasks.BOOK;
import static io.mycelium.actors.task.Tasks.TASK;
import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.actors.instance.AttemptFiles;
import io.mycelium.actors.instance.RunnerReport;
import io.mycelium.actors.instance.TaskFile;
import io.mycelium.actors.task.body.NetworkTask;
import io.mycelium.api.TaskId;
import io.mycelium.distribution.file.FileFolder;
import io.mycelium.runtime.exec.KilledMarker;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The predecessor is always {@link Tasks#TASK}. */
final class PredecessorDecisionsTest {
  private static final NetworkTask AFTER_ONE = Tasks.with("after=" + TASK);

  private static TaskModel predecessor() {
    return TaskModel.running(Tasks.search());
  }

  private static TaskReply.Description succeeded() {
    return predecessor()
        .report(new RunnerReport.Succeeded(TASK, 1, new byte[0], Tasks.FILES))
        .described();
  }

  private static TaskReply.Description erasable(TaskReply.Description task) {
    return task.with(task.body().work(), task.detail(), null, TaskReply.Content.ERASABLE);
  }

  private static TaskModel hearing(NetworkTask body, TaskReply reply) {
    TaskModel task = TaskModel.submitted(body);
    PredecessorDecisions.heard(task.waiting(), TASK, reply).ifPresent(task::apply);
    return task;
  }

  private static String failure(TaskReply reply) {
    return hearing(AFTER_ONE, reply).ended().reason();
  }

  private static NetworkTask having(TaskFile file) {
    return AFTER_ONE.with(AFTER_ONE.work().withFiles(List.of(file)));
  }

  @Test
  void outputs_ofTheOnlyPredecessor_becomeInputs_andTheTaskMayStart() {
    TaskState.Waiting waiting = hearing(AFTER_ONE, succeeded()).waiting();

    assertThat(waiting.order().body().work().files()).containsExactly(BOOK);
    assertThat(waiting.isDeferred()).isFalse();
  }

  @Test
  void markerOfKilledProcesses_isNoInput() {
    TaskReply.Description marked =
        predecessor()
            .report(
                new RunnerReport.Succeeded(
                    TASK,
                    1,
                    new byte[0],
                    new AttemptFiles(
                        List.of(TaskFile.of(KilledMarker.NAME, FileFolder.EMPTY), BOOK),
                        Tasks.LOG)))
            .described();
    assertThat(PredecessorDecisions.inputs(AFTER_ONE.work(), marked)).containsExactly(BOOK);
  }

  @Test
  void outputs_ofOneOfTwoPredecessors_getAFolder_andTheOtherIsStillAwaited() {
    TaskState.Order order = hearing(Tasks.with("after=b," + TASK), succeeded()).waiting().order();

    assertThat(order.body().work().files())
        .extracting(TaskFile::name)
        .containsExactly("t-1/my book.txt");
    assertThat(order.awaited()).containsExactly(new TaskId("b"));
  }

  @Test
  void output_withTheNameOfAnInput_failsTheTask_unlessItIsTheSameFile() {
    TaskFile other = TaskFile.of(BOOK.name(), Tasks.LOG.content());

    assertThat(hearing(having(other), succeeded()).ended().reason())
        .contains("can't become inputs");
    assertThat(hearing(having(BOOK), succeeded()).waiting().order().body().work().files())
        .containsExactly(BOOK);
  }

  @Test
  void predecessor_thatIsUnknownArchivedCancelledOrFailed_failsTheTask() {
    TaskModel done = predecessor().report(new RunnerReport.Succeeded(TASK, 1, new byte[0]));

    assertThat(failure(new TaskReply.Unknown(TASK))).contains("predecessor t-1 does not exist");
    assertThat(failure(done.described().with(done.ended(), "", null))).contains("is archived");
    assertThat(failure(TaskModel.submitted(Tasks.search()).cancel().described()))
        .endsWith("predecessor t-1 was cancelled: cancelled by ada");
    assertThat(failure(predecessor().fail().described())).endsWith("predecessor t-1 failed: boom");
  }

  @Test
  void failure_alongAChain_keepsItsFirstMessage() {
    TaskModel second = hearing(AFTER_ONE, predecessor().fail().described());

    assertThat(failure(second.described())).isEqualTo(second.ended().reason());
  }

  @Test
  void message_ofAnErasablePredecessor_staysOutOfTheEvents() {
    assertThat(failure(erasable(predecessor().fail().described()))).doesNotContain("boom");
    assertThat(failure(erasable(predecessor().cancel().fail().described()))).doesNotContain("boom");
  }
}
