package io.mycelium.actors.task;

import static io.mycelium.actors.task.Tasks.CAUSE;
import static io.mycelium.actors.task.Tasks.SEARCH;
import static io.mycelium.actors.task.Tasks.TASK;
import static io.mycelium.actors.task.Tasks.lease;
import static io.mycelium.actors.task.Tasks.node;

import io.mycelium.actors.event.AuditedKit;
import io.mycelium.actors.event.RoundTrips;
import io.mycelium.actors.instance.AdoptionTerms;
import io.mycelium.actors.instance.AttemptOffer;
import io.mycelium.actors.instance.LeaseReply;
import io.mycelium.actors.instance.RunnerCommand;
import io.mycelium.actors.instance.RunnerReport;
import io.mycelium.actors.placement.Placement;
import io.mycelium.api.Version;
import io.mycelium.distribution.Lane;
import io.mycelium.runtime.HiddenInput;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.typed.ActorRef;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;

class TaskMessagesTest {
  private static final ActorTestKit ACTORS = AuditedKit.system();

  @AfterAll
  static void stop() {
    ACTORS.shutdownTestKit();
  }

  private static <M> ActorRef<M> ref(Class<M> type) {
    return ACTORS.createTestProbe(type).ref();
  }

  @Test
  void commands_ofTasks_comeThroughTheWire() {
    ActorRef<TaskReply> replyTo = ref(TaskReply.class);
    RoundTrips.verify(
        ACTORS.system(),
        TaskCommand.class,
        List.of(
            new TaskCommand.Submit(
                Tasks.search(
                    Tasks.with("at=2027-01-01T03:00:00Z after=a lost-after=PT1M where=disk=ssd")
                        .work()
                        .withFiles(List.of(Tasks.BOOK))),
                CAUSE,
                replyTo),
            new TaskCommand.Cancel(CAUSE, replyTo),
            new TaskCommand.FromWorker(Tasks.node(1), new RunnerReport.NotRunning(Tasks.TASK, 1)),
            new TaskCommand.Describe(replyTo),
            new TaskCommand.Erase(replyTo),
            new TaskCommand.KeyRead(true, new byte[] {1}),
            new TaskCommand.KeepLog(1, Tasks.LOG, replyTo),
            new TaskCommand.AwaitEnd(replyTo),
            new TaskCommand.Retry(CAUSE, replyTo),
            new TaskCommand.Withdraw(Tasks.search(), CAUSE, replyTo, null),
            new TaskCommand.Move(node(1), CAUSE, replyTo),
            new TaskCommand.Steer(SEARCH, 1, List.of(node(1)), true, replyTo),
            new TaskCommand.NodeEnded(1, 1, "lost", true),
            new TaskCommand.Offer(
                node(1), new AttemptOffer(TASK, 1, "a1", 2, Duration.ofMinutes(1), false), replyTo),
            new TaskCommand.Wake(),
            new TaskCommand.LeaseLost(lease(1, node(1), SEARCH), "lost"),
            new TaskCommand.LeaseOutdated(lease(1, node(1), SEARCH)),
            new TaskCommand.Stop(),
            new TaskCommand.FromInstance(
                new LeaseReply.Granted(lease(1, node(1), SEARCH), ref(RunnerCommand.class))),
            new TaskCommand.FromRunner(new RunnerReport.Progress(TASK, 1, 0.5, "half")),
            new TaskCommand.TryPlace(),
            new TaskCommand.Tick(),
            new TaskCommand.Idle()));
  }

  @Test
  void replies_ofTasks_comeThroughTheWire() {
    RoundTrips.verify(
        ACTORS.system(),
        TaskReply.class,
        List.of(
            new TaskReply.Accepted(TASK, TaskReply.Phase.PLACED, 1),
            new TaskReply.Refused(TASK, TaskReply.Reason.NO_RELEASE, "none", true),
            new TaskReply.Unknown(TASK),
            new TaskReply.Description(
                TASK,
                Tasks.machine(),
                TaskReply.Phase.SUCCEEDED,
                2,
                node(1),
                "",
                1,
                List.of(new Placement.NotHere(node(2), "drained")),
                List.of("line"),
                7,
                new byte[] {1},
                "",
                List.of(Tasks.BOOK),
                List.of(new TaskEvent.LogKept(1, Tasks.LOG)),
                Version.parse("1.0.0"),
                new TaskReply.Past(
                    1_000,
                    node(1),
                    "olga",
                    null,
                    new TaskReply.Pauses(1, Instant.EPOCH),
                    Tasks.USAGE),
                null,
                null,
                null)));
  }

  @Test
  void words_betweenTaskAndRunner_comeThroughTheWire() {
    ActorRef<RunnerReport> replyTo = ref(RunnerReport.class);
    RoundTrips.verify(
        ACTORS.system(),
        RunnerCommand.class,
        List.of(
            new RunnerCommand.Start(
                lease(1, node(1), SEARCH),
                List.of(lease(1, node(1), SEARCH)),
                "search",
                new byte[] {1},
                replyTo,
                0,
                List.of(Tasks.BOOK),
                500,
                1,
                30_000,
                true,
                true,
                new Lane("ada", "job.books"),
                true,
                new AdoptionTerms(Duration.ofMinutes(1), "a1"),
                null,
                true,
                0),
            new RunnerCommand.Rebound(TASK, 1, List.of(lease(1, node(1), SEARCH))),
            new RunnerCommand.Cancel(TASK, 1),
            new RunnerCommand.Watch(TASK, 1, replyTo)));
    RoundTrips.verify(
        ACTORS.system(),
        RunnerReport.class,
        List.of(
            new RunnerReport.Progress(TASK, 1, 0.5, "half", "", false, null, 0, "a1", true),
            new RunnerReport.LogLines(TASK, 1, List.of("line")),
            new RunnerReport.Succeeded(
                TASK, 1, new byte[] {1}, Tasks.FILES, Tasks.USAGE, HiddenInput.STATE),
            new RunnerReport.Failed(TASK, 1, "boom", Tasks.FILES, false, "trapped", Tasks.USAGE),
            new RunnerReport.Cancelled(TASK, 1, Tasks.FILES, false, Tasks.USAGE),
            new RunnerReport.NotRunning(TASK, 1)));
  }
}
