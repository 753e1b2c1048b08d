package io.mycelium.actors.task;

import static io.mycelium.actors.task.Tasks.CAUSE;
import static io.mycelium.actors.task.Tasks.SEARCH;
import static io.mycelium.actors.task.Tasks.TASK;
import static io.mycelium.actors.task.Tasks.fleetOf;
import static io.mycelium.actors.task.Tasks.node;
import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.actors.instance.RunnerReport;
import io.mycelium.actors.task.body.BodyDigest;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Decisions follow the codes, and the texts stay readable for a fleet that stores none. */
class FailureCodesTest {
  private static final TaskState.Running RUNNING =
      (TaskState.Running)
          TaskDecisions.fold(
              new TaskState.Absent(),
              List.of(
                  new TaskEvent.Submitted(
                      TASK, Tasks.search(), BodyDigest.of(Tasks.search()), CAUSE),
                  new TaskEvent.Placed(1, node(1), 1, List.of()),
                  new TaskEvent.Running(1, List.of(Tasks.lease(1, node(1), SEARCH)))));

  private static String code(List<TaskEvent> events) {
    TaskEvent.Failed failed = (TaskEvent.Failed) events.getLast();
    return TaskFailure.of(failed.code(), failed.reason()).code();
  }

  private static List<TaskEvent> reported(String reason, String code) {
    RunnerReport report = new RunnerReport.Failed(TASK, 1, reason, null, false, code);
    return TaskDecisions.report(RUNNING, report, fleetOf(1));
  }

  @Test
  void code_ofARunner_countsWhateverTheText() {
    assertThat(code(reported("in other words", "trapped"))).isEqualTo("trapped");
    assertThat(code(reported("nothing is loaded", "operation-failed")))
        .isEqualTo("operation-failed");
    assertThat(TaskDecisions.fold(RUNNING, reported("in other words", "trapped")))
        .extracting(ended -> ((TaskState.Ended) ended).code())
        .isEqualTo("trapped");
  }

  @Test
  void code_ofARunner_isStoredOnlyIfWellFormed() {
    assertThat(code(reported("no", "of-a-later-version"))).isEqualTo("of-a-later-version");
    assertThat(code(reported("no", "x".repeat(65)))).isEqualTo("operation-failed");
    assertThat(code(reported("no", "a] any text"))).isEqualTo("operation-failed");
  }

  @Test
  void codes_ofTheTask_areStored_andAlsoFollowFromTheTextsAlone() {
    List<TaskEvent> overdue = TaskDecisions.outOfTime(RUNNING);
    List<TaskEvent> unloadable =
        TaskDecisions.loadFailed(RUNNING, "a can't be loaded: no", fleetOf(1));

    assertThat(overdue.getLast()).hasFieldOrPropertyWithValue("code", "time-limit");
    assertThat(unloadable.getLast()).hasFieldOrPropertyWithValue("code", "load-failed");
    for (List<TaskEvent> events : List.of(overdue, unloadable)) {
      assertThat(code(events.stream().map(FailureCodesTest::withoutCode).toList()))
          .isEqualTo(code(events));
    }
  }

  @Test
  void attempt_thatIsGivenUp_isKnownWithAndWithoutTheField() {
    TaskState cancelling = RUNNING.after(new TaskEvent.CancelRequested(1, "ada"));
    List<TaskEvent> events =
        List.of(
            TaskDecisions.outOfTime(RUNNING).getFirst(),
            TaskDecisions.notStopped(cancelling, Duration.ofSeconds(1)).getFirst(),
            TaskDecisions.lost(cancelling, 1, "gone").getFirst(),
            TaskMoves.move(RUNNING, node(1), fleetOf(2)).getFirst());

    for (TaskEvent event : events) {
      assertThat(event).hasFieldOrPropertyWithValue("givenUp", true);
      assertThat(EventCodes.givesUp(withoutCode(event))).isTrue();
    }
    assertThat(EventCodes.givesUp(new TaskEvent.Cancelled(1, "other words", null, true))).isTrue();
    assertThat(EventCodes.givesUp(reported("boom", "time-limit").getFirst())).isFalse();
  }

  @Test
  void refusal_forARelease_isToldByItsField_andNotByItsText() {
    String text = "component %s has no release in * as of index 1".formatted(SEARCH);
    TaskReply.Reason reason = TaskReply.Reason.NO_RELEASE;

    assertThat(new TaskReply.Refused(TASK, reason, "other", true).lacksOwnRelease()).isTrue();
    assertThat(new TaskReply.Refused(TASK, reason, text, false).lacksOwnRelease()).isFalse();
  }

  /** The event as 0.4.0 and older versions may have stored it. */
  private static TaskEvent withoutCode(TaskEvent event) {
    return switch (event) {
      case TaskEvent.AttemptLost lost ->
          new TaskEvent.AttemptLost(lost.attempt(), lost.reason(), lost.orderly());
      case TaskEvent.AttemptFailed failed ->
          new TaskEvent.AttemptFailed(
              failed.attempt(), failed.reason(), failed.retry(), failed.backoff());
      case TaskEvent.Failed end -> new TaskEvent.Failed(end.attempt(), end.reason(), end.files());
      case TaskEvent.Cancelled end ->
          new TaskEvent.Cancelled(end.attempt(), end.reason(), end.files());
      default -> event;
    };
  }
}
