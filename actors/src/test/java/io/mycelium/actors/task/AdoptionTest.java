package io.mycelium.actors.task;

import static io.mycelium.actors.task.Tasks.CAUSE;
import static io.mycelium.actors.task.Tasks.SEARCH;
import static io.mycelium.actors.task.Tasks.TASK;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.mycelium.actors.event.Audited;
import io.mycelium.actors.event.AuditedKit;
import io.mycelium.actors.event.Cause;
import io.mycelium.actors.event.Envelope;
import io.mycelium.actors.event.RecordingEntities;
import io.mycelium.actors.instance.AdoptionTerms;
import io.mycelium.actors.instance.AttemptOffer;
import io.mycelium.actors.instance.ComponentCommand;
import io.mycelium.actors.instance.LeaseReply;
import io.mycelium.actors.instance.RunnerCommand;
import io.mycelium.actors.instance.RunnerReport;
import io.mycelium.actors.task.body.NetworkTask;
import io.mycelium.actors.task.body.Work;
import io.mycelium.api.NodeId;
import io.mycelium.runtime.lifecycle.Lease;
import io.mycelium.runtime.lifecycle.LeaseRequest;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestInbox;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding;
import org.apache.pekko.persistence.testkit.javadsl.EventSourcedBehaviorTestKit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The first attempt of a task runs a program on one of two nodes, whose incarnation then ends. */
final class AdoptionTest {
  private static final ActorTestKit ACTORS = AuditedKit.system();
  private static final NodeId OWN = Tasks.node(1);
  private static final String TOKEN = "a1";

  private final AtomicLong seconds = new AtomicLong(1_000);
  private final FakeFleet fleet = new FakeFleet(Tasks.fleetOf(1));
  private final RecordingEntities instances = new RecordingEntities();
  private final TestInbox<RunnerCommand> runner = TestInbox.create();
  private volatile long memberStart;
  private volatile boolean declares = true;
  private volatile boolean removed;
  private volatile boolean isMember;
  private final EventSourcedBehaviorTestKit<TaskCommand, Envelope, Audited<TaskState>> task =
      AuditedKit.run(
          ACTORS,
          TaskActor.create(
              TASK,
              new TaskPorts(
                  instances,
                  fleet,
                  Tasks.queue(10),
                  () -> Instant.ofEpochSecond(seconds.get()),
                  () -> TimeUnit.SECONDS.toNanos(seconds.get()),
                  TaskSettings.DEFAULTS,
                  _ -> {},
                  TaskObserver.NONE,
                  granted -> new LeaseReply.Granted(granted.lease(), runner.getRef()),
                  TaskKeys.NONE,
                  AwaitedJobs.NONE,
                  new AdoptionPorts(
                      Optional::empty,
                      () -> Duration.ofSeconds(seconds.get() - memberStart),
                      _ -> removed,
                      _ -> isMember)),
              ACTORS.createTestProbe(ClusterSharding.ShardCommand.class).ref()));

  @AfterAll
  static void stop() {
    ACTORS.shutdownTestKit();
  }

  private void run(NetworkTask body, long forSeconds) {
    task.clear();
    task.<TaskReply>runCommand(to -> new TaskCommand.Submit(body, CAUSE, to));
    grant(1);
    report(
        new RunnerReport.Progress(
            TASK, 1, 0, "", "", false, null, 0, declares ? TOKEN : null, false));
    fleet.set(Tasks.fleet(List.of(Tasks.facts(Tasks.node(2))), SEARCH));
    seconds.addAndGet(forSeconds);
  }

  private void pauseAfter(long ranSeconds) {
    run(Tasks.reading(), ranSeconds);
    endNode(1, false);
    runner.getAllReceived();
  }

  private static NetworkTask continuing() {
    return Tasks.search(
        new Work(
            "search",
            new byte[0],
            Work.Requirements.NONE,
            new Work.OnCutOff.Continue(Duration.ofMinutes(5)),
            Duration.ofHours(1)));
  }

  private static Lease lease(long incarnation) {
    return new Lease(TASK, 1, OWN, SEARCH, Tasks.ONE, incarnation, incarnation, 7);
  }

  private void grant(long incarnation) {
    task.runCommand(
        new TaskCommand.FromInstance(
            new LeaseReply.Granted(lease(incarnation), ACTORS.system().ignoreRef())));
  }

  private void report(RunnerReport report) {
    task.runCommand(new TaskCommand.FromRunner(report));
  }

  private void endNode(long incarnation, boolean orderly) {
    task.runCommand(new TaskCommand.NodeEnded(1, incarnation, "lost", orderly));
    after(0);
  }

  private boolean keeps(NodeId node, String token, long incarnation, boolean restarting) {
    AttemptOffer offer =
        new AttemptOffer(TASK, 1, token, incarnation, Duration.ofMinutes(50), restarting);
    return task.<TaskReply>runCommand(to -> new TaskCommand.Offer(node, offer, to)).reply()
        instanceof TaskReply.Accepted;
  }

  private boolean keeps(long incarnation) {
    return keeps(OWN, TOKEN, incarnation, false);
  }

  private TaskState after(long moreSeconds) {
    seconds.addAndGet(moreSeconds);
    return task.runCommand(new TaskCommand.Tick()).state().state();
  }

  private TaskReply.Description described() {
    return (TaskReply.Description) task.<TaskReply>runCommand(TaskCommand.Describe::new).reply();
  }

  private List<RunnerCommand.Start> starts() {
    return runner.getAllReceived().stream()
        .filter(RunnerCommand.Start.class::isInstance)
        .map(RunnerCommand.Start.class::cast)
        .toList();
  }

  private void assertLostAfter(long waitSeconds, int counted) {
    if (waitSeconds > 0) {
      assertThat(after(waitSeconds - 1)).isInstanceOf(TaskState.Paused.class);
    }
    TaskState.Placed next = (TaskState.Placed) after(Math.min(1, waitSeconds));
    assertThat(next.attempt()).isEqualTo(2);
    assertThat(next.losses().counted()).isEqualTo(counted);
    assertThat(keeps(2)).isFalse();
  }

  @ParameterizedTest
  @CsvSource({"10, had run too briefly to be waited for", "60, did not return in time"})
  void loss_blamesTheNodeOnlyAfterAWait(long ranSeconds, String reason) {
    run(Tasks.reading(), ranSeconds);
    TaskState.Paused paused =
        (TaskState.Paused)
            TaskDecisions.fold(
                task.getState().state(),
                rules().paused((TaskState.Running) task.getState().state(), false, Duration.ZERO));
    seconds.set(paused.pause().until().getEpochSecond());

    List<TaskEvent> events = rules().waited(paused, false, Tasks.fleetOf(2));

    assertThat(((TaskEvent.AttemptLost) events.getFirst()).reason()).contains(reason);
  }

  private AdoptionDecisions rules() {
    return new AdoptionDecisions(
        Optional.empty(), Instant.ofEpochSecond(seconds.get()), Duration.ofDays(1), _ -> false);
  }

  @Test
  void offer_isAdoptedOnItsVersion_andMessagesOfTheOldIncarnationChangeNothing() {
    pauseAfter(60);
    assertThat(described().awaitsAdoption()).isTrue();
    assertThat(described().detail()).contains("until 1970-01-01T00:18:40Z", "--move");
    task.restart();

    assertThat(keeps(2)).isTrue();
    grant(1);
    assertThat(starts()).isEmpty();
    assertThat(instances.messages(ComponentCommand.Acquire.class).getLast())
        .returns(2L, ComponentCommand.Acquire::incarnation)
        .returns(Tasks.ONE, ComponentCommand.Acquire::adopted);
    grant(2);
    assertThat(starts().getFirst())
        .returns(lease(2), RunnerCommand.Start::lease)
        .returns(new AdoptionTerms(null, TOKEN), RunnerCommand.Start::adoption);

    grant(1);
    task.runCommand(new TaskCommand.LeaseLost(lease(1), "late"));
    Lease onEarlierSlot = new Lease(TASK, 1, OWN, SEARCH, Tasks.ONE, 1, 2, 7);
    task.runCommand(new TaskCommand.LeaseLost(onEarlierSlot, "late"));
    endNode(1, false);
    report(new RunnerReport.Succeeded(TASK, 1, new byte[0]));
    assertThat(runner.getAllReceived()).endsWith(new RunnerCommand.Cancel(TASK, 1));
    assertThat(described().past())
        .extracting(TaskReply.Past::pauses)
        .isEqualTo(new TaskReply.Pauses(1, null));
  }

  @Test
  void adoption_survivesASecondCrash_andARecoveryBeforeItsOrder() {
    pauseAfter(60);
    keeps(2);
    keeps(3);
    grant(2);
    assertThat(starts()).isEmpty();
    grant(3);
    task.restart();
    grant(3);
    starts();

    keeps(3);

    assertThat(starts()).extracting(RunnerCommand.Start::lease).containsOnly(lease(3));
  }

  @Test
  void restart_thatIsAnnouncedBeforeTheAdoption_isNotConfirmed() {
    pauseAfter(60);
    TestInbox<TaskReply> node = TestInbox.create();

    task.runCommand(
        new TaskCommand.Offer(
            OWN, new AttemptOffer(TASK, 1, TOKEN, 2, Duration.ZERO, true), node.getRef()));

    assertThat(node.getAllReceived()).isEmpty();
  }

  @Test
  void timeLimit_countsTheTimeUsed_andNoPause() {
    pauseAfter(900);
    after(500);
    keeps(2);
    grant(2);

    assertThat(after(599)).isInstanceOf(TaskState.Running.class);
    assertThat(((TaskState.Ended) after(1)).reason()).contains("time limit");
  }

  @ParameterizedTest
  @CsvSource({"29, 0", "30, 30", "200, 200", "3000, 600"})
  void wait_byDefault_followsTheTimeUsed(long ran, long wait) {
    pauseAfter(ran);
    task.restart();
    assertLostAfter(wait, 1);
  }

  @ParameterizedTest
  @CsvSource({"15, 20, 0", "40, 20, 40", "15, 245, 215"})
  void wait_afterASilence_followsTheAgeAtItsStart(long ran, long silent, long wait) {
    run(Tasks.reading(), ran);
    after(0);
    after(silent);
    endNode(1, false);
    assertLostAfter(wait, 1);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void silence_thatAReportOrARecoveryHasEnded_shortensNoWait(boolean recovers) {
    run(Tasks.reading(), 15);
    after(0);
    if (recovers) {
      task.restart();
    } else {
      report(new RunnerReport.Progress(TASK, 1, 0, ""));
    }
    seconds.addAndGet(20);
    endNode(1, false);
    assertLostAfter(35, 1);
  }

  @ParameterizedTest
  @ValueSource(longs = {0, 900})
  void wait_followsTheOption(long wait) {
    run(Tasks.with("lost-after=" + Duration.ofSeconds(wait)), 40);
    assertThat(starts().getFirst().adoption() == null).isEqualTo(wait == 0);
    endNode(1, false);
    assertLostAfter(wait, 1);
  }

  @ParameterizedTest
  @CsvSource({"true, 120", "false, 0"})
  void orderlyStop_isAwaitedOnlyIfItWasAnnouncedAsARestart(boolean restarting, long wait) {
    run(Tasks.reading(), 40);
    keeps(OWN, TOKEN, 1, restarting);
    endNode(1, true);
    assertLostAfter(wait, 0);
  }

  @Test
  void timeWithoutMembers_givesTwoMinutesEachTime_andIsNoLoss() {
    run(Tasks.reading(), 5);
    memberStart = seconds.get();
    endNode(1, false);
    memberStart = seconds.get() + 600;
    seconds.set(memberStart);
    task.restart();
    after(0);
    assertLostAfter(120, 0);
  }

  @Test
  void wait_goesOnForAnHour_whileNoOtherNodeCanTakeTheTask() {
    run(Tasks.reading(), 5);
    fleet.set(Tasks.fleetOf(0));
    endNode(1, false);

    assertThat(after(3_599)).isInstanceOf(TaskState.Paused.class);
    assertThat(after(1)).isInstanceOf(TaskState.Waiting.class);
  }

  @Test
  void attempt_thatHasNotDeclaredItself_isLostAtOnce() {
    declares = false;
    pauseAfter(60);
    assertLostAfter(0, 1);
  }

  @Test
  void offer_ofAnotherTokenOrNode_orAfterACancel_isRefused() {
    pauseAfter(60);
    assertThat(keeps(OWN, "b2", 2, false)).isFalse();
    assertThat(keeps(Tasks.node(2), TOKEN, 2, false)).isFalse();
    assertThat(keeps(2)).isTrue();

    task.<TaskReply>runCommand(to -> new TaskCommand.Cancel(CAUSE, to));
    grant(2);

    assertThat(keeps(2)).isFalse();
    assertThat(starts()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"removed, 1", "returned, 1", "revoked, 1", "moved, 0"})
  void wait_endsEarly(String how, int counted) {
    pauseAfter(60);
    switch (how) {
      case "removed" -> removed = true;
      case "returned" -> report(new RunnerReport.NotRunning(TASK, 1));
      case "revoked" ->
          task.runCommand(
              new TaskCommand.FromInstance(
                  new LeaseReply.Refused(
                      new LeaseRequest.Asked(SEARCH, lease(2).holder()), "revoked", false)));
      default -> {
        task.<TaskReply>runCommand(to -> new TaskCommand.Move(OWN, CAUSE, to));
        task.runCommand(new TaskCommand.TryPlace());
      }
    }
    assertLostAfter(0, counted);
  }

  @ParameterizedTest
  @CsvSource({"false, 0, 0", "true, 0, 1", "false, 120, 1"})
  void attempt_thatIsNotAdoptable_countsUnlessItsWorkerHadNoMembers(
      boolean onMember, long uptime, int counted) {
    declares = false;
    isMember = onMember;
    run(Tasks.reading(), 600);
    memberStart = seconds.get() - uptime;
    task.restart();
    endNode(1, false);
    assertLostAfter(0, counted);
  }

  @ParameterizedTest
  @CsvSource({"true, 8, 0", "true, 9, 1", "false, 9, 0"})
  void program_thatEndsItsMembersMachineAgainAndAgain_countsAfterEightAttempts(
      boolean onMember, long attempt, int counted) {
    isMember = onMember;
    task.clear();
    task.<TaskReply>runCommand(to -> new TaskCommand.Submit(Tasks.reading(), CAUSE, to));
    for (long next = 1; next <= attempt; next++) {
      Lease lease = new Lease(TASK, next, OWN, SEARCH, Tasks.ONE, next, next, 7);
      task.runCommand(new TaskCommand.FromInstance(new LeaseReply.Granted(lease, runner.getRef())));
      report(new RunnerReport.Progress(TASK, next, 0, "", "", false, null, 0, TOKEN, false));
      memberStart = seconds.addAndGet(60);
      task.runCommand(new TaskCommand.NodeEnded(next, next, "lost", false));
      fleet.set(Tasks.fleet(List.of(Tasks.facts(OWN, next + 1)), SEARCH));
      report(new RunnerReport.NotRunning(TASK, next));
    }

    assertThat((TaskState.Open) after(0))
        .returns(attempt + 1, TaskState.Open::attempt)
        .returns(counted, open -> open.losses().counted());
  }

  @Test
  void holdOfOnCutOff_followsAnUncountedLoss() {
    declares = false;
    run(continuing(), 5);
    memberStart = seconds.get();
    endNode(1, false);

    assertThat(((TaskState.Waiting) after(0)).losses())
        .returns(true, Losses::held)
        .returns(0, Losses::counted);
  }

  @Test
  void offer_withAMalformedToken_isNotStored() {
    declares = false;
    run(Tasks.reading(), 5);
    assertThat(keeps(OWN, "a".repeat(65), 1, true)).isFalse();
    assertThat(((TaskState.Running) after(0)).program()).isNull();
  }

  @Test
  void secondCrash_duringTheAdoption_getsAWaitOfItsOwn() {
    pauseAfter(60);
    after(55);
    keeps(2);
    after(0);

    assertLostAfter(60, 1);
  }

  @Test
  void holdOfOnCutOff_isShortenedByNothing() {
    run(continuing(), 5);
    endNode(1, false);
    task.<TaskReply>runCommand(to -> new TaskCommand.Move(OWN, CAUSE, to));
    removed = true;
    assertLostAfter(302, 1);
  }

  private long attemptAfterCancelAndRetry(long laterSeconds) {
    task.<TaskReply>runCommand(to -> new TaskCommand.Cancel(CAUSE, to));
    task.runCommand(new TaskCommand.LeaseLost(lease(1), "lost", true));
    endNode(1, false);
    seconds.addAndGet(laterSeconds);
    task.<TaskReply>runCommand(to -> new TaskCommand.Retry(Cause.of("ada", "r" + seconds), to));
    return described().attempt();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void retry_afterACancelThatMissedTheAttempt_waitsWhileThatMayRun(boolean lostFirst) {
    run(continuing(), 5);
    if (lostFirst) {
      endNode(1, false);
    }

    assertThat(attemptAfterCancelAndRetry(301)).isEqualTo(1);
    assertThat(described().detail()).contains("attempt 1 may continue");
    task.restart();
    assertThat(attemptAfterCancelAndRetry(1)).isEqualTo(2);
  }

  @Test
  void forcedRetry_endsTheHoldOfOnCutOff() {
    run(continuing(), 5);
    endNode(1, false);
    assertThat(described().detail()).contains("task retry t-1 --force");
    task.<TaskReply>runCommand(to -> new TaskCommand.Cancel(CAUSE, to));
    Cause forced = Cause.of("ada", TaskCommand.Retry.FORCED);
    task.<TaskReply>runCommand(to -> new TaskCommand.Retry(forced, to));
    assertThat(described().attempt()).isEqualTo(2);
  }

  @Test
  void drain_keepsAPausedAttempt_whoseTaskIsBoundToItsNode() {
    run(Tasks.search(Tasks.demanding(new Work.Requirements(0, null, OWN))), 60);
    endNode(1, false);
    task.<TaskReply>runCommand(to -> new TaskCommand.Move(OWN, CAUSE, to));
    assertThat(described().awaitsAdoption()).isTrue();
    assertThat(described().detail()).contains("an hour longer").doesNotContain("--move");
  }

  @ParameterizedTest
  @ValueSource(strings = {"soon", "-1s", "25h"})
  void setting_outOfRange_isRefused(String value) {
    Config config = ConfigFactory.parseMap(Map.of("mycelium.tasks.lost-after", value));
    assertThatIllegalArgumentException()
        .isThrownBy(() -> LostAfter.from(config))
        .withMessageContainingAll(value, "auto", "24h");
  }
}
