package io.mycelium.actors.agent.runner;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.actors.instance.AdoptionTerms;
import io.mycelium.actors.instance.RunnerCommand;
import io.mycelium.actors.instance.RunnerReport;
import io.mycelium.actors.queue.CpuLedger;
import io.mycelium.api.ComponentId;
import io.mycelium.api.NodeId;
import io.mycelium.api.TaskId;
import io.mycelium.api.Version;
import io.mycelium.distribution.Lane;
import io.mycelium.runtime.AttemptResult;
import io.mycelium.runtime.FailureCode;
import io.mycelium.runtime.TaskOutcome;
import io.mycelium.runtime.lifecycle.Lease;
import io.mycelium.runtime.lifecycle.LeaseHolder;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.ManualTime;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class TaskRunnerTest {
  private static final ActorTestKit KIT = ActorTestKit.create(ManualTime.config());
  private static final ManualTime TIME = ManualTime.get(KIT.system());
  private static final TaskId TASK = new TaskId("t1");
  private static final long GENERATION = 4;
  private static final long INCARNATION = 7;

  private final FakeSlot slot = new FakeSlot();
  private final TestProbe<Lease> renewals = KIT.createTestProbe(Lease.class);
  private final TestProbe<TaskRunner.FailedAttempt> failures =
      KIT.createTestProbe(TaskRunner.FailedAttempt.class);
  private final TestProbe<RunnerReport> holder = KIT.createTestProbe(RunnerReport.class);
  private final AtomicReference<ActorRef<TaskRunner.Message>> self = new AtomicReference<>();
  private final ActorRef<RunnerCommand> runner = runner(Duration.ofSeconds(5));

  @AfterEach
  void finishRunner() {
    Objects.requireNonNull(self.get()).tell(new TaskRunner.Finish());
  }

  @AfterAll
  static void stop() {
    KIT.shutdownTestKit();
  }

  @Test
  void attempt_thatSucceeds_isReportedWithItsResult() {
    start(1);
    slot.end(1, AttemptResult.succeeded("42".getBytes(UTF_8)));
    assertThat(holder.expectMessageClass(RunnerReport.Succeeded.class).result())
        .isEqualTo("42".getBytes(UTF_8));
  }

  @Test
  void start_withTooLargeAnInput_failsOnlyThatAttempt() {
    Lease lease = lease(1, GENERATION, INCARNATION);
    runner.tell(new RunnerCommand.Start(lease, List.of(), "op", new byte[1 << 20], holder.ref()));
    assertThat(holder.expectMessageClass(RunnerReport.Failed.class).reason()).contains("limit");
    start(2);
  }

  @Test
  void start_underAnOlderIncarnationOrGeneration_runsNothing() {
    runner.tell(order(lease(1, GENERATION, INCARNATION - 1)));
    holder.expectMessageClass(RunnerReport.NotRunning.class);
    runner.tell(order(lease(1, GENERATION - 1, INCARNATION)));
    holder.expectMessageClass(RunnerReport.NotRunning.class);
    assertThat(slot.listeners).isEmpty();
  }

  @Test
  void start_repeated_runsOnceAndAnswersTheNewHolder() {
    start(1);
    TestProbe<RunnerReport> moved = KIT.createTestProbe(RunnerReport.class);
    runner.tell(
        new RunnerCommand.Start(
            lease(1, GENERATION, INCARNATION), List.of(), "op", new byte[0], moved.ref()));
    moved.expectMessageClass(RunnerReport.Progress.class);
    slot.end(1, AttemptResult.failed("no"));
    assertThat(moved.expectMessageClass(RunnerReport.Failed.class).reason()).isEqualTo("no");
    assertThat(slot.started).hasValue(1);
  }

  @Test
  void watch_afterTheEnd_hearsTheOutcomeAgain() {
    start(1);
    slot.end(1, AttemptResult.CANCELLED);
    holder.expectMessageClass(RunnerReport.Cancelled.class);
    runner.tell(new RunnerCommand.Watch(TASK, 1, holder.ref()));
    holder.expectMessageClass(RunnerReport.Cancelled.class);
  }

  @Test
  void start_ofAnIdThatEndedADayAgo_runsAgain() {
    finishRunner();
    Duration tick = Duration.ofHours(13);
    ActorRef<RunnerCommand> slow = runner(tick);
    RunnerCommand start = order(lease(1, GENERATION, INCARNATION));
    slow.tell(start);
    slow.tell(start);
    holder.expectMessageClass(RunnerReport.Progress.class);
    slot.end(1, AttemptResult.succeeded(new byte[0]));
    holder.expectMessageClass(RunnerReport.Succeeded.class);

    TIME.timePasses(tick);
    slow.tell(start);
    holder.expectMessageClass(RunnerReport.Succeeded.class);

    TIME.timePasses(tick);
    slow.tell(start);
    slow.tell(start);
    holder.expectMessageClass(RunnerReport.Progress.class);
    assertThat(slot.started).hasValue(2);
  }

  @Test
  void watch_ofAnUnknownAttempt_isNotRunning() {
    runner.tell(new RunnerCommand.Watch(TASK, 9, holder.ref()));
    holder.expectMessage(new RunnerReport.NotRunning(TASK, 9));
  }

  @Test
  void newerAttempt_stopsTheOlder() {
    start(1);
    start(2);
    assertThat(slot.awaitCancel(1)).isTrue();
  }

  @Test
  void olderAttempt_thatIsStartedLate_runsNothing_evenAfterTheEndOfTheNewer() {
    start(2);
    runner.tell(order(lease(1, GENERATION, INCARNATION)));
    holder.expectMessage(new RunnerReport.NotRunning(TASK, 1));
    slot.end(2, AttemptResult.succeeded(new byte[0]));
    holder.expectMessageClass(RunnerReport.Succeeded.class);
    runner.tell(order(lease(1, GENERATION, INCARNATION)));
    holder.expectMessage(new RunnerReport.NotRunning(TASK, 1));
    assertThat(slot.started).hasValue(1);
  }

  @Test
  void lease_isRenewedWhileTheAttemptRuns_andNotAfterwards() {
    start(1);
    TIME.timePasses(Duration.ofSeconds(5));
    renewals.expectMessage(lease(1, GENERATION, INCARNATION));
    slot.end(1, AttemptResult.succeeded(new byte[0]));
    holder.expectMessageClass(RunnerReport.Succeeded.class);
    TIME.timePasses(Duration.ofSeconds(5));
    renewals.expectNoMessage();
  }

  @Test
  void status_isReportedWithTheProgress_andAgainToAHolderThatMoved() {
    start(1);
    slot.listener(1).status("{\"a\":1}");
    slot.listener(1).progress(0.5, "half");
    RunnerReport report = new RunnerReport.Progress(TASK, 1, 0.5, "half", "{\"a\":1}", false);
    runner.tell(new RunnerCommand.Watch(TASK, 1, holder.ref()));
    holder.expectMessage(report);
    TIME.timePasses(Duration.ofMillis(100));
    holder.expectMessage(report);
  }

  @Test
  void progress_reportedOften_isThinnedToTheLast() {
    start(1);
    for (int i = 1; i <= 50; i++) {
      slot.listener(1).progress(i / 50.0, "step " + i);
    }
    slot.listener(1).log("line");
    runner.tell(new RunnerCommand.Watch(TASK, 1, holder.ref()));
    holder.expectMessageClass(RunnerReport.Progress.class);
    TIME.timePasses(Duration.ofMillis(100));
    assertThat(holder.expectMessageClass(RunnerReport.Progress.class).message())
        .isEqualTo("step 50");
    holder.expectNoMessage();
  }

  @Test
  void failure_isWitnessedOnceWithWhatWasLeased_butNotThatOfAnAttemptThatWasToldToStop() {
    start(1);
    slot.end(1, AttemptResult.failed("no"));
    Lease lease = lease(1, GENERATION, INCARNATION);
    failures.expectMessage(new TaskRunner.FailedAttempt(lease.holder(), List.of(lease), "no"));
    holder.expectMessageClass(RunnerReport.Failed.class);
    runner.tell(order(lease));
    holder.expectMessageClass(RunnerReport.Failed.class);
    start(2);
    runner.tell(new RunnerCommand.Cancel(TASK, 2));
    assertThat(slot.awaitCancel(2)).isTrue();
    slot.end(2, AttemptResult.failed("interrupted"));
    holder.expectMessageClass(RunnerReport.Failed.class);
    start(3);
    slot.end(3, AttemptResult.succeeded(new byte[0]));
    failures.expectNoMessage();
  }

  @Test
  void erasableAttempt_thatFails_isToldWithoutItsMessage() {
    Lease lease = lease(1, GENERATION, INCARNATION);
    runner.tell(
        new RunnerCommand.Start(
            lease,
            List.of(),
            "op",
            new byte[0],
            holder.ref(),
            0,
            List.of(),
            0,
            0,
            0,
            true,
            false,
            Lane.NONE,
            false,
            null,
            null,
            false,
            0));
    runner.tell(new RunnerCommand.Watch(TASK, 1, holder.ref()));
    holder.expectMessageClass(RunnerReport.Progress.class);
    slot.end(1, AttemptResult.failed("no account of Ada"));

    assertThat(failures.receiveMessage().reason()).doesNotContain("Ada");
  }

  @Test
  void attempt_thatFails_isToldWithWhatItHasLeasedBesideByThen() {
    start(1);
    Lease lease = lease(1, GENERATION, INCARNATION);
    Lease next = lease(1, GENERATION + 1, INCARNATION);
    runner.tell(new RunnerCommand.Rebound(TASK, 1, List.of(next)));
    runner.tell(new RunnerCommand.Watch(TASK, 1, holder.ref()));
    holder.expectMessageClass(RunnerReport.Progress.class);
    slot.end(1, AttemptResult.failed("no"));

    failures.expectMessage(new TaskRunner.FailedAttempt(lease.holder(), List.of(next), "no"));
  }

  @Test
  void start_whenTheSlotIsFull_waitsForAnEndUnlessItIsCancelled() {
    for (int i = 1; i <= TaskRunner.MAX_RUNNING + 2; i++) {
      Lease one = lease(1, GENERATION, INCARNATION);
      runner.tell(
          order(
              new Lease(
                  new TaskId("t-" + i),
                  i,
                  one.node(),
                  one.component(),
                  one.version(),
                  GENERATION,
                  INCARNATION,
                  1)));
    }
    long first = TaskRunner.MAX_RUNNING + 1L;
    assertThat(holder.expectMessageClass(RunnerReport.Progress.class).attempt()).isEqualTo(first);
    holder.expectMessageClass(RunnerReport.Progress.class);
    runner.tell(new RunnerCommand.Cancel(new TaskId("t-" + first), first));
    holder.expectMessageClass(RunnerReport.Cancelled.class);
    assertThat(slot.started).hasValue(TaskRunner.MAX_RUNNING);

    slot.end(1, AttemptResult.succeeded(new byte[0]));
    holder.expectMessageClass(RunnerReport.Succeeded.class);
    runner.tell(new RunnerCommand.Watch(TASK, 9, holder.ref()));
    holder.expectMessageClass(RunnerReport.NotRunning.class);
    assertThat(slot.listeners).containsKey(first + 1).doesNotContainKey(first);
  }

  @Test
  void submitters_takeTurnsAtAFullSlot() {
    long last = TaskRunner.MAX_RUNNING + 3L;
    Lease one = lease(1, GENERATION, INCARNATION);
    for (long i = 1; i <= last; i++) {
      Lease lease =
          new Lease(
              new TaskId("t-" + i),
              i,
              one.node(),
              one.component(),
              one.version(),
              GENERATION,
              INCARNATION,
              1);
      Lane lane = new Lane(i == last ? "bob" : "ada", "");
      runner.tell(
          new RunnerCommand.Start(
              lease,
              List.of(),
              "op",
              new byte[0],
              holder.ref(),
              0,
              List.of(),
              0,
              0,
              0,
              false,
              false,
              lane,
              false,
              null,
              null,
              false,
              0));
    }
    holder.receiveSeveralMessages(3);

    slot.end(1, AttemptResult.succeeded(new byte[0]));
    slot.end(2, AttemptResult.succeeded(new byte[0]));
    runner.tell(new RunnerCommand.Watch(TASK, 9, holder.ref()));
    holder.receiveSeveralMessages(3);

    assertThat(slot.listeners).containsKeys(last - 2, last).doesNotContainKey(last - 1);
  }

  @Test
  void runner_thatIsStopped_stopsItsAttempts() {
    start(1);
    KIT.stop(self.get());
    assertThat(slot.awaitCancel(1)).isTrue();
  }

  @Test
  void attempt_waitsForItsCpus_andGivesThemBackHoweverItEnds() {
    CpuLedger cpus = CpuLedger.of(KIT.system());
    cpus.offer(2_000, () -> {});
    cpus.claim("another slot", 1_500, 0, Lane.NONE, () -> {});
    startReserving(1);
    runner.tell(new RunnerCommand.Cancel(TASK, 1));
    holder.expectMessageClass(RunnerReport.Cancelled.class);
    startReserving(2);
    assertThat(slot.started).hasValue(0);

    cpus.release("another slot");
    assertThat(holder.expectMessageClass(RunnerReport.Progress.class).queued()).isFalse();
    assertThat(cpus.claimed()).isEqualTo(1_000);
    KIT.stop(self.get());
    assertThat(slot.started).hasValue(1);
    assertThat(cpus.claimed()).isZero();
  }

  @Test
  void attempt_thatIgnoresItsCancel_losesItsCpus() {
    CpuLedger cpus = CpuLedger.of(KIT.system());
    cpus.offer(2_000, () -> {});
    startReserving(1);
    holder.expectMessageClass(RunnerReport.Progress.class);
    runner.tell(new RunnerCommand.Cancel(TASK, 1));
    for (int i = 0; i < 7; i++) {
      assertThat(cpus.claimed()).isEqualTo(1_000);
      TIME.timePasses(Duration.ofSeconds(5));
      renewals.receiveMessage();
    }
    assertThat(cpus.claimed()).isZero();
  }

  @Test
  void giveBack_endsAnAttemptThatWaitsForCpus_andLeavesOneThatRuns() {
    CpuLedger cpus = CpuLedger.of(KIT.system());
    cpus.offer(2_000, () -> {});
    cpus.claim("another slot", 1_500, 0, Lane.NONE, () -> {});
    startReserving(1);
    runner.tell(new RunnerCommand.Watch(TASK, 1, holder.ref(), true));
    holder.expectMessageClass(RunnerReport.Progress.class);
    holder.expectMessage(new RunnerReport.Cancelled(TASK, 1, null, true));
    cpus.release("another slot");

    start(2);
    runner.tell(new RunnerCommand.Watch(TASK, 2, holder.ref(), true));
    holder.expectMessageClass(RunnerReport.Progress.class);
    slot.end(
        2,
        AttemptResult.of(new TaskOutcome.Failed("full"), FailureCode.PROCESS_ENDED)
            .outOfRoomIf(true));
    holder.expectMessage(new RunnerReport.Failed(TASK, 2, "full", null, true, "process-ended"));
    failures.expectNoMessage(Duration.ZERO);
    assertThat(slot.started).hasValue(1);
  }

  @Test
  void foundAttempt_isNotDenied_andResumesOnlyByItsToken_withoutANewClaim() {
    slot.found.put(new LeaseHolder(TASK, 1), "right");
    runner.tell(new RunnerCommand.Watch(TASK, 1, holder.ref()));
    runner.tell(resume("wrong"));
    holder.expectMessage(new RunnerReport.NotRunning(TASK, 1));
    assertThat(slot.started).hasValue(0);

    runner.tell(resume("right"));
    RunnerReport.Progress first = holder.expectMessageClass(RunnerReport.Progress.class);
    assertThat(first.token()).isEqualTo("right");
    assertThat(first.queued()).isFalse();

    slot.end(1, AttemptResult.lost("it is gone"));
    holder.expectMessage(new RunnerReport.NotRunning(TASK, 1));
    failures.expectNoMessage(Duration.ZERO);
  }

  @Test
  void foundAttempt_thatIsCancelled_isNeverStarted() {
    slot.found.put(new LeaseHolder(TASK, 1), "right");
    runner.tell(new RunnerCommand.Cancel(TASK, 1));
    runner.tell(resume("right"));

    holder.expectMessage(new RunnerReport.NotRunning(TASK, 1));
    assertThat(slot.started).hasValue(0);
  }

  private RunnerCommand resume(String token) {
    return new RunnerCommand.Start(
        lease(1, GENERATION, INCARNATION),
        List.of(),
        "op",
        new byte[0],
        holder.ref(),
        0,
        List.of(),
        1_000,
        0,
        0,
        false,
        false,
        Lane.NONE,
        false,
        new AdoptionTerms(null, token),
        null,
        false,
        0);
  }

  private void startReserving(long attempt) {
    Lease lease = lease(attempt, GENERATION, INCARNATION);
    runner.tell(
        new RunnerCommand.Start(
            lease,
            List.of(),
            "op",
            new byte[0],
            holder.ref(),
            0,
            List.of(),
            1_000,
            0,
            0,
            false,
            false,
            Lane.NONE,
            false,
            null,
            null,
            false,
            0));
    assertThat(holder.expectMessageClass(RunnerReport.Progress.class).queued()).isTrue();
  }

  private ActorRef<RunnerCommand> runner(Duration renewInterval) {
    CompletableFuture<ActorRef<RunnerCommand>> orders = new CompletableFuture<>();
    self.set(
        KIT.spawn(
            TaskRunner.create(
                new TaskRunner.Settings(
                    GENERATION,
                    () -> INCARNATION,
                    renewInterval,
                    lease -> renewals.ref().tell(lease),
                    failures.ref()::tell),
                slot,
                orders::complete)));
    return orders.join();
  }

  private void start(long attempt) {
    runner.tell(order(lease(attempt, GENERATION, INCARNATION)));
    runner.tell(new RunnerCommand.Watch(TASK, attempt, holder.ref()));
    holder.expectMessageClass(RunnerReport.Progress.class);
  }

  private RunnerCommand order(Lease lease) {
    return new RunnerCommand.Start(lease, List.of(lease), "op", new byte[0], holder.ref());
  }

  private static Lease lease(long attempt, long generation, long incarnation) {
    return new Lease(
        TASK,
        attempt,
        new NodeId("a".repeat(NodeId.LENGTH)),
        new ComponentId("counter"),
        Version.parse("1.0.0"),
        generation,
        incarnation,
        1);
  }
}
