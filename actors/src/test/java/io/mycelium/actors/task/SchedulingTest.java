package io.mycelium.actors.task;

import static io.mycelium.actors.task.Tasks.BOOK;
import static io.mycelium.actors.task.Tasks.CAUSE;
import static io.mycelium.actors.task.Tasks.TASK;
import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.actors.event.Audited;
import io.mycelium.actors.event.AuditedKit;
import io.mycelium.actors.event.Cause;
import io.mycelium.actors.event.Envelope;
import io.mycelium.actors.event.HybridTime;
import io.mycelium.actors.event.RecordingEntities;
import io.mycelium.actors.instance.LeaseReply;
import io.mycelium.actors.instance.RunnerCommand;
import io.mycelium.actors.instance.RunnerReport;
import io.mycelium.actors.instance.TaskFile;
import io.mycelium.actors.node.NodeKind;
import io.mycelium.actors.placement.FleetView;
import io.mycelium.actors.task.TaskReply.Phase;
import io.mycelium.actors.task.body.NetworkTask;
import io.mycelium.actors.task.body.Work;
import io.mycelium.api.TaskId;
import io.mycelium.runtime.lifecycle.Lease;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding;
import org.apache.pekko.persistence.testkit.javadsl.EventSourcedBehaviorTestKit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The entity of a task with scheduling options, under a clock that the test moves. */
class SchedulingTest {
  private static final ActorTestKit ACTORS = AuditedKit.system();

  private final RecordingEntities entities = new RecordingEntities();
  private final FakeFleet fleet = new FakeFleet(Tasks.fleetOf(1));
  private final AtomicLong seconds = new AtomicLong();
  private final EventSourcedBehaviorTestKit<TaskCommand, Envelope, Audited<TaskState>> task =
      AuditedKit.run(
          ACTORS,
          TaskActor.create(
              TASK,
              new TaskPorts(
                  entities,
                  fleet,
                  Tasks.queue(10),
                  () -> Instant.ofEpochSecond(seconds.get()),
                  () -> TimeUnit.SECONDS.toNanos(seconds.get()),
                  TaskSettings.DEFAULTS,
                  _ -> {}),
              ACTORS.<ClusterSharding.ShardCommand>createTestProbe().ref()));

  @AfterAll
  static void stop() {
    ACTORS.shutdownTestKit();
  }

  @BeforeEach
  void clear() {
    task.clear();
  }

  /** All tests share the task's id, so none may leave an entity that still writes. */
  @AfterEach
  void forget() {
    task.clear();
  }

  private TaskReply submit(NetworkTask body) {
    return task.<TaskReply>runCommand(to -> new TaskCommand.Submit(body, CAUSE, to)).reply();
  }

  private void retry() {
    task.<TaskReply>runCommand(to -> new TaskCommand.Retry(Cause.of("ada", "retry"), to));
  }

  private TaskReply.Description after(long moreSeconds) {
    seconds.addAndGet(moreSeconds);
    task.runCommand(new TaskCommand.TryPlace());
    task.runCommand(new TaskCommand.Tick());
    return (TaskReply.Description) task.<TaskReply>runCommand(TaskCommand.Describe::new).reply();
  }

  private void run(RunnerReport report) {
    Lease lease = Tasks.lease(report.attempt(), Tasks.node(1), Tasks.SEARCH);
    task.runCommand(
        new TaskCommand.FromInstance(
            new LeaseReply.Granted(lease, ACTORS.<RunnerCommand>createTestProbe().ref())));
    task.runCommand(new TaskCommand.FromRunner(report));
  }

  private void failAttempt(long attempt) {
    run(new RunnerReport.Failed(TASK, attempt, "boom", Tasks.FILES));
  }

  private CompletableFuture<Object> question(String predecessor) {
    after(0);
    return entities.sent().stream()
        .filter(sent -> sent.id().equals(predecessor))
        .toList()
        .getLast()
        .answer();
  }

  private static TaskReply.Description ended(
      String id, Phase phase, String reason, TaskReply.@Nullable Past past) {
    return new TaskReply.Description(
        new TaskId(id),
        Tasks.search(),
        phase,
        1,
        null,
        reason,
        1,
        List.of(),
        List.of(),
        0,
        new byte[0],
        "",
        List.of(BOOK),
        List.of(),
        null,
        past,
        null,
        null,
        null);
  }

  private void end(String id, Phase phase, String reason) {
    question(id).complete(ended(id, phase, reason, new TaskReply.Past(0, null, null, null)));
    after(0);
  }

  @Test
  void retries_backOff_surviveARecovery_andStartAnewByHand() {
    submit(Tasks.with("retries=2"));
    failAttempt(1);
    assertThat(after(0).detail()).startsWith("attempt 1 failed (boom), and retry 1 of 2");
    assertThat(after(1).attempt()).isEqualTo(2);
    failAttempt(2);
    task.restart();
    assertThat(after(1).attempt()).isEqualTo(2);
    assertThat(after(1).attempt()).isEqualTo(3);
    failAttempt(3);
    assertThat(after(0).phase()).isEqualTo(Phase.FAILED);
    assertThat(after(0).logs()).hasSize(3);

    retry();
    failAttempt(4);
    assertThat(after(0).detail()).contains("retry 1 of 2");
  }

  @Test
  void timeLimit_leavesOutTheWaitForCpus_andIsRetried() {
    submit(Tasks.with("retries=1"));
    run(new RunnerReport.Progress(TASK, 1, 0, "", "", true));
    assertThat(after(600).phase()).isEqualTo(Phase.RUNNING);
    run(new RunnerReport.Progress(TASK, 1, 0, ""));
    assertThat(after(59).phase()).isEqualTo(Phase.RUNNING);
    assertThat(after(1).detail()).contains("time limit", "retry 1 of 1");
  }

  @Test
  void at_holdsAcrossARecoveryAndARetry() {
    submit(Tasks.with("at=1970-01-01T02:00:00+01:00"));
    task.<TaskReply>runCommand(to -> new TaskCommand.Cancel(CAUSE, to));
    retry();
    task.restart();
    assertThat(after(3_599).detail()).startsWith("waits until 1970-01-01T01:00:00Z");
    assertThat(after(1).phase()).isEqualTo(Phase.PLACED);
  }

  @Test
  void after_collectsOutputs_despiteALostMessageAFailureAndARecovery() {
    submit(Tasks.with("after=a,b"));
    question("a").completeExceptionally(new TimeoutException());
    end("a", Phase.SUCCEEDED, "");
    assertThat(after(0).detail()).startsWith("waits for task b to succeed");
    end("b", Phase.FAILED, "[program-failed] boom");
    assertThat(TaskFailure.of(after(0)))
        .contains(new TaskFailure("predecessor-failed", "predecessor b failed: boom"));

    task.restart();
    retry();
    end("b", Phase.SUCCEEDED, "");
    assertThat(after(0).body().work().files())
        .map(TaskFile::name)
        .containsExactly("a/my book.txt", "b/my book.txt");
    assertThat(submit(Tasks.with("after=b,a")))
        .isEqualTo(new TaskReply.Accepted(TASK, Phase.PLACED, 1));
  }

  @Test
  void after_anArchivedTaskOrATakenName_failsInsteadOfRunningWithoutTheFile() {
    Work work = Tasks.with("after=a").work();
    submit(Tasks.search(work.withFiles(List.of(TaskFile.of(BOOK.name(), Tasks.LOG.content())))));
    end("a", Phase.SUCCEEDED, "");
    assertThat(after(0).detail()).contains("[inputs-unavailable]", "'my book.txt' is given twice");
    retry();
    question("a").complete(ended("a", Phase.SUCCEEDED, "", null));
    assertThat(after(0).detail()).contains("[inputs-unavailable]", "a is archived");
  }

  @Test
  void recoveredTask_letsOthersJoinTheQueue_beforeItTakesRoom() {
    fleet.set(Tasks.fleetOf(0));
    submit(Tasks.with("priority=-1"));
    task.restart();
    fleet.set(Tasks.fleetOf(1));
    assertThat(after(0).phase()).isEqualTo(Phase.SUBMITTED);
    assertThat(after(2).phase()).isEqualTo(Phase.PLACED);
  }

  @Test
  void dependants_ofOneTask_shareOneRequest() {
    SharedWaits waits = new SharedWaits();
    var replies = Stream.generate(() -> waits.endOf(TASK, entities)).limit(100).toList();
    assertThat(entities.sent()).hasSize(1);
    entities.sent().getFirst().answer().complete(new TaskReply.Unknown(TASK));
    assertThat(replies).allMatch(CompletableFuture::isDone);
  }

  @Test
  void retry_prefersANodeThatHasNotFailed() {
    submit(Tasks.with("retries=1"));
    failAttempt(1);
    var holder =
        new FleetView.NodeFacts(
            Tasks.node(1),
            1,
            NodeKind.RHIZOMORPH,
            "north",
            Tasks.facts(Tasks.node(1)).capacity(),
            _ -> true,
            true,
            false);
    fleet.set(Tasks.fleet(List.of(holder, Tasks.facts(Tasks.node(2))), Tasks.SEARCH));

    assertThat(after(1).node()).isEqualTo(Tasks.node(2));
  }

  @Test
  void waitingTask_keepsItsAge_throughLaterEvents() {
    fleet.set(Tasks.fleetOf(0));
    var submitted =
        task.<TaskReply>runCommand(to -> new TaskCommand.Submit(Tasks.search(), CAUSE, to));
    Envelope first = submitted.event();
    TaskPast past = new TaskPast();

    past.applied(first, submitted.state().state());
    past.applied(
        Envelope.seal(
            new Envelope.Content(
                first.persistenceId(),
                2,
                first.payload(),
                new HybridTime(first.time().wallMs() + 9, 0),
                1,
                CAUSE,
                first.digest())),
        submitted.state().state());

    assertThat(past.waitingSinceMs()).isEqualTo(first.time().wallMs());
  }
}
