package io.mycelium.audit.replay;

import static io.mycelium.audit.replay.WrittenLog.NODE;
import static io.mycelium.audit.replay.WrittenLog.second;
import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.actors.fleet.FleetEvent;
import io.mycelium.actors.task.TaskEvent;
import io.mycelium.actors.task.TaskReply;
import io.mycelium.actors.task.TaskState;
import io.mycelium.api.TaskId;
import io.mycelium.audit.views.RecordedViews;
import io.mycelium.audit.views.TaskView;
import io.mycelium.fleet.api.Resource;
import io.mycelium.runtime.lifecycle.Lease;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The views of a task whose node is lost at second 60. */
final class PausedTaskTest {
  private static final TaskId TASK = new TaskId("long");
  private static final Duration RAN = Duration.ofMinutes(1);

  private final WrittenLog log = new WrittenLog();
  private final Lease lease;

  PausedTaskTest() {
    log.submit("long", "counter");
    log.download("counter", "long");
    log.load("counter", "long");
    lease = log.grant("counter", "long");
    log.task("long", new TaskEvent.Running(1, List.of(lease)));
    log.task("long", new TaskEvent.Adoptable(1, "a1", false, second(0)));
    log.at(60);
    log.fleet(new FleetEvent.NodeLost(NODE, 1));
    log.task(
        "long", new TaskEvent.Paused(1, "its node was lost", RAN, second(60), second(120), true));
  }

  @Test
  void why_namesTheLossOfTheNode_thePause_andTheAdoption() {
    log.at(70);
    Lease next = new Lease(TASK, 1, NODE, lease.component(), lease.version(), 2, 2, 1);
    log.task("long", new TaskEvent.Adopted(1, List.of(next), RAN, second(70)));

    assertThat(log.ask(new AuditQuery.WhyTask(TASK, second(80), false)).toString())
        .contains(
            "(incarnation 1) lost",
            "Attempt 1 was paused, because its node was lost",
            "until " + second(120),
            "Attempt 1 was adopted by incarnation 2");
  }

  @Test
  void why_ofAPauseWithoutAWait_namesNone() {
    log.task(
        "long", new TaskEvent.Paused(1, "its node was lost", RAN, second(61), second(61), true));

    assertThat(log.ask(new AuditQuery.WhyTask(TASK, second(80), false)).toString())
        .contains("another node could take the task at once")
        .doesNotContain("until " + second(61), "wait for its node");
  }

  @Test
  void at_duringThePause_givesItAsTheReason() {
    assertThat(log.ask(new AuditQuery.At(second(65), AuditQuery.kinds("tasks"), "long")).toString())
        .contains("state=running", "reason=paused: its node was lost");
  }

  @Test
  void description_keepsTheState_andAddsThePause() {
    TaskState.Known state =
        (TaskState.Known)
            new History(log, null, _ -> {}).replay(History.Kind.TASK, "long", second(65), _ -> {});
    TaskReply.Past past =
        new TaskReply.Past(0, NODE, null, null, new TaskReply.Pauses(2, second(120)), null);

    Resource shown = TaskView.of(RecordedViews.described(state, "").with(state, "", past), past);

    assertThat(Stream.of("state", "paused", "waits-until", "adoptions").map(shown::text))
        .containsExactly("running", "true", second(120).toString(), "2");
  }
}
