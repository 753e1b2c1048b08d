package io.mycelium.actors.task;

import static io.mycelium.actors.task.Tasks.CAUSE;
import static io.mycelium.actors.task.Tasks.ONE;
import static io.mycelium.actors.task.Tasks.SEARCH;
import static io.mycelium.actors.task.Tasks.TASK;
import static io.mycelium.actors.task.Tasks.fleet;
import static io.mycelium.actors.task.Tasks.search;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mycelium.actors.event.Audited;
import io.mycelium.actors.event.AuditedKit;
import io.mycelium.actors.event.Cause;
import io.mycelium.actors.event.Envelope;
import io.mycelium.actors.event.RecordingEntities;
import io.mycelium.actors.instance.ComponentCommand;
import io.mycelium.actors.instance.LeaseReply;
import io.mycelium.actors.instance.RunnerCommand;
import io.mycelium.actors.instance.RunnerReport;
import io.mycelium.actors.node.NodeActor;
import io.mycelium.actors.placement.FleetView;
import io.mycelium.actors.placement.FleetView.Besides;
import io.mycelium.actors.placement.FleetView.ReleaseFacts;
import io.mycelium.actors.task.body.Work;
import io.mycelium.api.ComponentId;
import io.mycelium.api.NodeId;
import io.mycelium.api.Version;
import io.mycelium.api.VersionRange;
import io.mycelium.runtime.lifecycle.Lease;
import io.mycelium.runtime.lifecycle.LeaseHolder;
import io.mycelium.runtime.lifecycle.LeaseRequest;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding;
import org.apache.pekko.persistence.testkit.javadsl.EventSourcedBehaviorTestKit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A task goes on while what its component needs of others is lost, or replaced. */
class TaskRebindingTest {
  private static final ActorTestKit ACTORS = AuditedKit.system();
  private static final Duration PATIENCE = Duration.ofSeconds(20);

  /** No timer does anything while a test runs. */
  private static final TaskSettings BY_HAND =
      new TaskSettings(
          Duration.ofDays(1),
          Duration.ofDays(1),
          Duration.ofDays(1),
          Duration.ofMinutes(15),
          Duration.ofDays(1),
          Duration.ofDays(1));

  private static final ComponentId CLOCK = new ComponentId("clock");
  private static final ComponentId ZONES = new ComponentId("zones");
  private static final Version TWO = Version.parse("2.0.0");
  private static final NodeId NODE = Tasks.node(1);
  private static final VersionRange COMPATIBLE = VersionRange.parse("^1.0.0");
  private static final Lease RUNS = lease(SEARCH, ONE, 1);
  private static final Lease OLD = lease(CLOCK, ONE, 1);

  private final RecordingEntities instances = new RecordingEntities();
  private final AtomicLong nanos = new AtomicLong();
  private final FakeFleet fleet = new FakeFleet(needing(release(CLOCK, ONE)));
  private final TestProbe<RunnerCommand> runner = ACTORS.createTestProbe();
  private final TestProbe<ClusterSharding.ShardCommand> shard = ACTORS.createTestProbe();
  private final EventSourcedBehaviorTestKit<TaskCommand, Envelope, Audited<TaskState>> task =
      AuditedKit.run(
          ACTORS,
          TaskActor.create(
              TASK,
              new TaskPorts(
                  instances,
                  fleet,
                  Tasks.queue(10),
                  InstantSource.fixed(Instant.ofEpochMilli(1_000)),
                  nanos::get,
                  BY_HAND,
                  id -> {}),
              shard.ref()));

  @AfterAll
  static void stop() {
    ACTORS.shutdownTestKit();
  }

  /** The search runs, with a clock beside it. */
  @BeforeEach
  void running() {
    assertThat(start(CAUSE).beside()).containsExactly(OLD);
    instances.clear();
  }

  private RunnerCommand.Start start(Cause submission) {
    task.clear();
    Work hours =
        new Work(
            "search",
            new byte[0],
            Work.Requirements.NONE,
            new Work.OnCutOff.Stop(),
            Duration.ofHours(9));
    task.<TaskReply>runCommand(reply -> new TaskCommand.Submit(search(hours), submission, reply));
    grant(OLD);
    grant(RUNS);
    return runner.expectMessageClass(RunnerCommand.Start.class);
  }

  @Test
  void start_isStanding_onlyIfAServiceOrResidentHasSubmittedTheTask() {
    assertThat(start(TaskCauses.ofOwner("service:web")).standing()).isTrue();
    assertThat(start(Cause.of("service:web", "submit")).standing()).isFalse();
  }

  private static FleetView needing(ReleaseFacts... needed) {
    return fleet(
        List.of(Tasks.facts(NODE)), Map.of(SEARCH, new Besides.Found(List.of(needed))), SEARCH);
  }

  private static ReleaseFacts release(ComponentId component, Version version) {
    return new ReleaseFacts(component, version, Tasks.rootOf(component), 1_000, 1_000);
  }

  private static Lease lease(ComponentId component, Version version, long generation) {
    return new Lease(TASK, 1, NODE, component, version, generation, 1, 7);
  }

  private List<String> tell(TaskCommand command) {
    return task.runCommand(command).events().stream().map(event -> event.payload().type()).toList();
  }

  private List<String> grant(Lease lease) {
    return tell(new TaskCommand.FromInstance(new LeaseReply.Granted(lease, runner.ref())));
  }

  private void refuse(String reason) {
    tell(new TaskCommand.FromInstance(refusal(CLOCK, reason)));
  }

  private static LeaseReply refusal(ComponentId component, String reason) {
    return new LeaseReply.Refused(
        new LeaseRequest.Asked(component, new LeaseHolder(TASK, 1)), reason, false);
  }

  private TaskReply.Description describe() {
    return (TaskReply.Description) task.<TaskReply>runCommand(TaskCommand.Describe::new).reply();
  }

  private TaskState.Running state() {
    return (TaskState.Running) task.getState().state();
  }

  /** What was asked for since it was last looked at. */
  private List<String> asked() {
    List<String> asked =
        instances.messages(ComponentCommand.Acquire.class).stream()
            .map(ComponentCommand.Acquire::range)
            .map(VersionRange::toString)
            .toList();
    List<String> from = instances.receivers(ComponentCommand.Acquire.class);
    instances.clear();
    return Stream.iterate(0, i -> i < asked.size(), i -> i + 1)
        .map(i -> from.get(i).substring(from.get(i).indexOf('/') + 1) + " " + asked.get(i))
        .toList();
  }

  @Test
  void provider_thatDies_isLeasedAgain_andTheAttemptLives() {
    assertThat(tell(new TaskCommand.LeaseLost(OLD, "its process ended with 137"))).isEmpty();
    assertThat(describe().detail()).isEqualTo("without clock (its process ended with 137)");
    tell(new TaskCommand.Tick());
    assertThat(asked()).containsExactly("clock 1.0.0");

    refuse("is tried again at 12:00");
    assertThat(describe().detail()).isEqualTo("without clock (is tried again at 12:00)");
    tell(new TaskCommand.Tick());
    assertThat(asked()).containsExactly("clock 1.0.0");

    Lease next = lease(CLOCK, ONE, 2);
    assertThat(grant(next)).containsExactly("task.rebound");
    assertThat(state().leases()).containsExactly(RUNS, next);
    assertThat(state().attempt()).isEqualTo(1);
    assertThat(describe().detail()).isEmpty();
    assertThat(told(RunnerCommand.Rebound.class).beside()).containsExactly(next);
  }

  @Test
  void attempt_afterTwoThatWentWithTheirNodes_wantsAProcessForWhatItRuns() {
    tell(new TaskCommand.FromInstance(refusal(SEARCH, "node is lost")));
    assertThat(instances.messages(ComponentCommand.Renew.class))
        .as("whether its lease has ended is asked first")
        .contains(new ComponentCommand.Renew(RUNS, COMPATIBLE));

    assertThat(crashUnder(RUNS)).containsExactly("task.attempt-lost");
    assertThat(afterBackoff()).containsExactly("task.placed");
    grant(new Lease(TASK, 2, NODE, CLOCK, ONE, 2, 1, 7));
    Lease second = new Lease(TASK, 2, NODE, SEARCH, ONE, 2, 1, 7);
    grant(second);
    assertThat(crashUnder(second)).containsExactly("task.attempt-lost", "task.isolation-raised");
    assertThat(afterBackoff()).containsExactly("task.placed");
    instances.clear();
    task.restart();
    grant(new Lease(TASK, 3, NODE, CLOCK, ONE, 3, 1, 7));

    assertThat(instances.messages(ComponentCommand.Acquire.class))
        .extracting(ComponentCommand.Acquire::suspicion)
        .containsExactly(
            "",
            ("attempt 2 of task %s was running on node %s when the node died, and an earlier"
                    + " attempt was also lost")
                .formatted(TASK, NODE.shortForm()));
  }

  private List<String> afterBackoff() {
    nanos.addAndGet(TaskDecisions.MAX_BACKOFF.toNanos());
    return tell(new TaskCommand.TryPlace());
  }

  private List<String> crashUnder(Lease lease) {
    String reason = "the lease has ended";
    assertThat(tell(new TaskCommand.LeaseLost(lease, reason, true))).isEmpty();
    assertThat(instances.messagesTo(NodeActor.KEY, NODE.value()))
        .as("the node's entity is asked whether the end was orderly")
        .hasSize((int) lease.attempt());
    return tell(new TaskCommand.NodeEnded(lease.attempt(), 1, reason, false));
  }

  @Test
  void provider_thatDies_isLeasedInTheVersionThatIsSelectedNow() {
    fleet.set(needing(release(CLOCK, TWO)));
    tell(new TaskCommand.LeaseLost(OLD, "revoked"));
    assertThat(tell(new TaskCommand.Tick())).containsExactly("task.rebound");
    assertThat(asked()).containsExactly("clock 2.0.0");
  }

  private <M> M told(Class<M> kind) {
    RunnerCommand next = runner.receiveMessage();
    while (!kind.isInstance(next)) {
      next = runner.receiveMessage();
    }
    return kind.cast(next);
  }

  @Test
  void loss_thatIsToldAgain_orOfWhatWasReplaced_changesNothing() {
    tell(new TaskCommand.LeaseLost(OLD, "dead"));
    assertThat(tell(new TaskCommand.LeaseLost(OLD, "the lease has ended"))).isEmpty();
    assertThat(describe().detail()).isEqualTo("without clock (dead)");
    grant(lease(CLOCK, ONE, 2));

    assertThat(tell(new TaskCommand.LeaseLost(OLD, "the lease has ended"))).isEmpty();
    assertThat(describe().detail()).isEmpty();
    tell(new TaskCommand.Tick());
    assertThat(asked()).isEmpty();
  }

  @Test
  void provider_thatCantBeLeasedAgainInTime_endsTheAttemptWithTheReason() {
    tell(new TaskCommand.LeaseLost(OLD, "dead"));
    refuse("quarantined");
    nanos.addAndGet(BY_HAND.prepareLimit().toNanos() - 1);
    assertThat(tell(new TaskCommand.Tick())).isEmpty();
    nanos.incrementAndGet();

    var result = task.runCommand(new TaskCommand.Tick());
    assertThat(TaskActor.EVENTS.decode(result.events().getFirst().payload()))
        .isEqualTo(
            new TaskEvent.AttemptLost(
                1, "not leased again within PT15M: clock (quarantined)", false));
  }

  @Test
  void provider_thatWasReplaced_isKeptUntilTheNewVersionIsLeased() {
    fleet.set(needing(release(CLOCK, TWO)));
    assertThat(tell(new TaskCommand.LeaseOutdated(OLD))).containsExactly("task.rebound");
    assertThat(asked()).containsExactly("clock 2.0.0");
    assertThat(state().leases()).containsExactly(RUNS, OLD);

    Lease next = lease(CLOCK, TWO, 2);
    assertThat(grant(next)).containsExactly("task.rebound");
    assertThat(state().leases()).containsExactly(RUNS, next);
    assertThat(released()).containsExactly(OLD);
    assertThat(describe().phase()).isEqualTo(TaskReply.Phase.RUNNING);
  }

  @Test
  void renewals_sayWhichVersionsWillDo_exceptForWhatIsBeingReplaced() {
    tell(new TaskCommand.Tick());
    assertThat(instances.messages(ComponentCommand.Renew.class))
        .containsExactlyInAnyOrder(
            new ComponentCommand.Renew(RUNS, COMPATIBLE),
            new ComponentCommand.Renew(OLD, VersionRange.exactly(ONE)));

    fleet.set(needing(release(CLOCK, TWO)));
    tell(new TaskCommand.LeaseOutdated(OLD));
    instances.clear();
    tell(new TaskCommand.Tick());
    assertThat(instances.messages(ComponentCommand.Renew.class))
        .containsExactlyInAnyOrder(
            new ComponentCommand.Renew(RUNS, COMPATIBLE), new ComponentCommand.Renew(OLD, null));
  }

  private List<Lease> released() {
    return instances.messages(ComponentCommand.Release.class).stream()
        .map(ComponentCommand.Release::lease)
        .toList();
  }

  @Test
  void provider_whoseOtherVersionWillNotDo_isKept() {
    assertThat(tell(new TaskCommand.LeaseOutdated(OLD))).isEmpty();
    assertThat(tell(new TaskCommand.LeaseOutdated(RUNS))).isEmpty();
    assertThat(instances.sent()).isEmpty();
  }

  @Test
  void whatOnlyTheReplacedVersionNeeded_isGivenBackWithIt_notBefore() {
    fleet.set(needing(release(ZONES, ONE), release(CLOCK, TWO)));
    tell(new TaskCommand.LeaseOutdated(OLD));
    assertThat(asked()).containsExactly("zones 1.0.0");
    grant(lease(ZONES, ONE, 1));
    assertThat(asked()).containsExactly("clock 2.0.0");
    grant(lease(CLOCK, TWO, 2));
    assertThat(released()).containsExactly(OLD);

    fleet.set(needing(release(CLOCK, ONE)));
    tell(new TaskCommand.LeaseOutdated(lease(CLOCK, TWO, 2)));
    instances.clear();
    assertThat(state().leases()).contains(lease(ZONES, ONE, 1));
    grant(OLD);
    assertThat(released()).containsExactlyInAnyOrder(lease(ZONES, ONE, 1), lease(CLOCK, TWO, 2));
  }

  @Test
  void recovery_whileAProviderIsGone_watchesTheRunAllTheSame() {
    tell(new TaskCommand.LeaseLost(OLD, "dead"));
    instances.clear();
    task.restart();
    await()
        .atMost(PATIENCE)
        .untilAsserted(
            () ->
                assertThat(instances.receivers(ComponentCommand.Acquire.class))
                    .contains(NODE + "/clock", NODE + "/text-search"));
    grant(RUNS);

    told(RunnerCommand.Watch.class)
        .replyTo()
        .tell(new RunnerReport.Succeeded(TASK, 1, new byte[0]));
    Supplier<TaskReply.Phase> phase = () -> describe().phase();
    await().atMost(PATIENCE).until(() -> phase.get() == TaskReply.Phase.SUCCEEDED);
  }
}
