package io.mycelium.actors.instance;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.actors.event.Audited;
import io.mycelium.actors.event.AuditedKit;
import io.mycelium.actors.event.Cause;
import io.mycelium.actors.event.Envelope;
import io.mycelium.actors.event.RecordingEntities;
import io.mycelium.actors.node.Drains;
import io.mycelium.api.ComponentId;
import io.mycelium.api.NodeId;
import io.mycelium.api.TaskId;
import io.mycelium.api.Version;
import io.mycelium.api.VersionRange;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.trust.KeyId;
import io.mycelium.runtime.lifecycle.Bundle;
import io.mycelium.runtime.lifecycle.BundleEvidence;
import io.mycelium.runtime.lifecycle.ComponentState;
import io.mycelium.runtime.lifecycle.InstanceId;
import io.mycelium.runtime.lifecycle.Lease;
import io.mycelium.runtime.lifecycle.LeaseHolder;
import io.mycelium.runtime.lifecycle.LoadStage;
import io.mycelium.runtime.lifecycle.Slot;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding;
import org.apache.pekko.persistence.testkit.javadsl.EventSourcedBehaviorTestKit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Two versions beside each other: new tasks on the chosen one, the old one drains. */
class ReplacingTest {
  private static final ActorTestKit ACTORS = AuditedKit.system();
  private static final NodeId NODE = new NodeId("c".repeat(NodeId.LENGTH));
  private static final Version ONE = Version.parse("1.0.0");
  private static final Version TWO = Version.parse("2.0.0");
  private static final Cause CAUSE = Cause.of("ada", "submit");
  private static final Duration LONG = Duration.ofDays(9);
  private static final Duration DRAIN = Duration.ofMinutes(10);

  private @Nullable Duration deadline = DRAIN.plusDays(1);
  private final AtomicLong nanos = new AtomicLong();
  private final List<String> lost = new CopyOnWriteArrayList<>();
  private final List<String> outdated = new CopyOnWriteArrayList<>();
  private final TestProbe<LeaseReply> replies = ACTORS.createTestProbe();
  private final TestProbe<RunnerCommand> runner = ACTORS.createTestProbe();
  private final TestProbe<ClusterSharding.ShardCommand> shard = ACTORS.createTestProbe();
  private final Place x = new Place("x");
  private final Place y = new Place("y");

  /** One instance with its own log and hands. */
  private final class Place {
    private final InstanceId id;
    private final RecordingAgent hands = new RecordingAgent(NODE);
    private final FakeReleases releases = new FakeReleases();
    private final EventSourcedBehaviorTestKit<ComponentCommand, Envelope, Audited<ComponentState>>
        entity;

    Place(String component) {
      id = new InstanceId(NODE, new ComponentId(component));
      entity =
          AuditedKit.run(
              ACTORS,
              ComponentActor.create(
                  id,
                  () ->
                      new ComponentSettings(
                          LONG,
                          LONG,
                          Duration.ofDays(1),
                          deadline,
                          LONG,
                          Duration.ofSeconds(1),
                          Duration.ofMinutes(5),
                          LONG),
                  new ComponentPorts(
                      hands,
                      releases,
                      new RecordingEntities(),
                      new Holders() {
                        @Override
                        public void lost(Lease lease, String reason) {
                          lost.add(lease.task() + ": " + reason);
                        }

                        @Override
                        public void outdated(Lease lease) {
                          outdated.add(lease.task().value());
                        }
                      },
                      new Drains(),
                      InstantSource.fixed(Instant.EPOCH),
                      nanos::get),
                  shard.getRef()));
    }

    int tell(ComponentCommand command) {
      return entity.runCommand(command).events().size();
    }

    void acquire(String task, String range) {
      tell(
          new ComponentCommand.Acquire(
              VersionRange.parse(range),
              new LeaseHolder(new TaskId(task), 1),
              hands.incarnation(),
              "",
              CAUSE,
              replies.getRef()));
    }

    void loaded(long generation) {
      Digest root = FakeReleases.rootOf(ONE);
      tell(
          new AgentReport.Cached(
              generation,
              new BundleEvidence(
                  root, root, new KeyId("e".repeat(64)), "allowed", List.of(), 10, 5, 0, 0)));
      tell(new AgentReport.Loaded(generation, runner.getRef(), 7, 1_000));
    }

    /** Version 1.0.0 under generation 1, held by the task. */
    void holds(String task, String range) {
      entity.clear();
      releases.publish(id.component(), ONE);
      tell(new ComponentCommand.Registered(1));
      tell(new AgentReport.InventoryIs(List.of(), List.of()));
      acquire(task, range);
      loaded(1);
      assertThat(granted().version()).isEqualTo(ONE);
    }

    Slot.Phase phase(long generation) {
      return state().slot(generation).orElseThrow().phase();
    }

    ComponentState state() {
      return entity.getState().state();
    }

    int sweep() {
      return tell(new ComponentCommand.Sweep());
    }
  }

  private Lease granted() {
    LeaseReply reply = replies.receiveMessage();
    while (reply instanceof LeaseReply.Preparing) {
      reply = replies.receiveMessage();
    }
    assertThat(reply).isInstanceOf(LeaseReply.Granted.class);
    return ((LeaseReply.Granted) reply).lease();
  }

  private void sweepAfter(Duration time) {
    x.sweep();
    nanos.addAndGet(time.toNanos());
    x.sweep();
  }

  private void isProgramWithDefaults() {
    x.releases.arePrograms = true;
    deadline = null;
  }

  @AfterAll
  static void stop() {
    ACTORS.shutdownTestKit();
  }

  @BeforeEach
  void oneIsHeld() {
    x.holds("old", "*");
  }

  /** Version 2.0.0 is published, and a new task has loaded it under generation 2. */
  private void twoIsLoaded() {
    x.releases.publish(x.id.component(), TWO);
    x.acquire("new", "*");
    x.loaded(2);
    assertThat(granted().version()).isEqualTo(TWO);
  }

  @Test
  void newTask_whenANewerReleaseIsThere_loadsItBesideTheOldOne() {
    twoIsLoaded();

    assertThat(x.phase(1)).isEqualTo(Slot.Phase.ACTIVE);
    assertThat(x.phase(2)).isEqualTo(Slot.Phase.ACTIVE);
    assertThat(x.state().refCount(1)).isEqualTo(1);
  }

  @Test
  void oldSlot_whenTheNewOneWorks_drainsForItsHolderAndIsUnloadedAfterIt() {
    twoIsLoaded();
    x.sweep();
    assertThat(x.phase(1)).isEqualTo(Slot.Phase.DRAINING);
    assertThat(x.state().slot(1).orElseThrow().detail()).startsWith("replaced by 2.0.0");
    assertThat(lost).isEmpty();

    Lease old = x.state().leasesOf(1).getFirst();
    x.tell(new ComponentCommand.Release(old, CAUSE));
    assertThat(x.phase(1)).isEqualTo(Slot.Phase.UNLOADING);
    assertThat(x.phase(2)).isEqualTo(Slot.Phase.ACTIVE);
  }

  @Test
  void oldSlot_heldBeyondTheDeadline_isUnloadedAndItsHolderIsTold() {
    twoIsLoaded();
    x.sweep();
    nanos.addAndGet(DRAIN.plusDays(1).toNanos() - 1);
    x.sweep();
    assertThat(x.phase(1)).isEqualTo(Slot.Phase.DRAINING);

    nanos.incrementAndGet();
    x.sweep();
    assertThat(x.phase(1)).isEqualTo(Slot.Phase.UNLOADING);
    assertThat(lost).hasSize(1);
    assertThat(lost.getFirst()).startsWith("old: x 1.0.0 had 87000000 ms to drain");
    assertThat(x.hands.orders(AgentCommand.Unload.class))
        .extracting(AgentCommand.Unload::generation)
        .containsExactly(1L);
    assertThat(x.state().leasesOf(2)).hasSize(1);
  }

  @Test
  void programsTask_outlastsANewVersion_andGetsTenMinutesAfterAYank() {
    isProgramWithDefaults();
    twoIsLoaded();
    sweepAfter(Duration.ofHours(5));
    x.releases.yank(ONE);
    x.sweep();
    sweepAfter(DRAIN.minusNanos(1));
    assertThat(lost).isEmpty();

    sweepAfter(Duration.ofNanos(1));
    assertThat(lost).singleElement().asString().startsWith("old:");
  }

  private void twoIsRolledBack() {
    isProgramWithDefaults();
    twoIsLoaded();
    x.sweep();
    x.releases.pin(ONE);
    x.sweep();
    x.loaded(3);
    x.sweep();
  }

  @Test
  void programsTask_afterARollback_endsOnlyOnTheNewerVersion() {
    twoIsRolledBack();
    sweepAfter(DRAIN);

    assertThat(lost).singleElement().asString().startsWith("new:");
  }

  @Test
  void programsTask_afterARollback_endsAlsoIfAFixFollowsSoon() {
    twoIsRolledBack();
    Version fix = Version.parse("3.0.0");
    x.releases.publish(x.id.component(), fix);
    x.releases.pin(fix);
    sweepAfter(DRAIN);

    assertThat(lost).singleElement().asString().startsWith("new:");
  }

  @Test
  void programsTask_afterARollbackThatIsUndone_goesOn() {
    twoIsRolledBack();
    x.releases.pin(Version.parse("2.0.0"));
    sweepAfter(DRAIN);

    assertThat(lost).isEmpty();
  }

  @Test
  void programsTask_underAnExplicitDeadline_isInterrupted() {
    x.releases.arePrograms = true;
    twoIsLoaded();
    sweepAfter(DRAIN.plusDays(1));

    assertThat(lost).hasSize(1);
  }

  @Test
  void javaTask_byDefault_getsTenMinutes() {
    deadline = null;
    twoIsLoaded();
    sweepAfter(DRAIN);

    assertThat(lost).hasSize(1);
  }

  private void eightVersionsRun() {
    isProgramWithDefaults();
    for (int major = 2; major <= ComponentState.MAX_LIVE_SLOTS; major++) {
      x.releases.publish(x.id.component(), new Version(major, 0, 0, ""));
      x.acquire("t" + major, "*");
      x.loaded(major);
      assertThat(granted().generation()).isEqualTo(major);
    }
    x.sweep();
  }

  @Test
  void ninthVersionOfAProgram_isRefusedInsteadOfRunningAnOlder_untilASlotIsIdle() {
    eightVersionsRun();
    x.releases.publish(x.id.component(), Version.parse("9.0.0"));
    x.acquire("new", "*");
    assertThat(replies.expectMessageClass(LeaseReply.Refused.class).versionLimit()).isTrue();

    x.tell(new ComponentCommand.Release(x.state().leasesOf(8).getFirst(), CAUSE));
    x.acquire("new", "*");
    assertThat(replies.expectMessageClass(LeaseReply.Refused.class).versionLimit()).isFalse();
    assertThat(x.phase(8)).isEqualTo(Slot.Phase.UNLOADING);
  }

  @Test
  void rollback_atTheLimitOfVersions_stillEndsTheNewerTask() {
    eightVersionsRun();
    x.releases.pin(Version.parse("7.0.0"));
    sweepAfter(DRAIN);

    assertThat(lost).singleElement().asString().startsWith("t8:");
  }

  @Test
  void revokedRelease_whileItIsHeld_endsForItsHolderAtOnceAndIsNotLoadedAgain() {
    twoIsLoaded();
    x.releases.revoke(TWO);
    x.sweep();

    assertThat(lost).containsExactly("new: x 2.0.0 is revoked");
    assertThat(x.phase(2)).isEqualTo(Slot.Phase.UNLOADING);
    assertThat(x.state().bundle(TWO).orElseThrow().phase()).isEqualTo(Bundle.Phase.QUARANTINED);
    assertThat(x.sweep()).isZero();
    x.acquire("new", "*");
    assertThat(granted().version()).isEqualTo(ONE);
  }

  @Test
  void release_thatWasOutOfBounds_isUsedAgainWhenItIsAllowed() {
    twoIsLoaded();
    x.releases.yank(TWO);
    x.sweep();
    assertThat(x.phase(2)).isEqualTo(Slot.Phase.DRAINING);
    assertThat(x.state().bundle(TWO).orElseThrow().yanked()).isTrue();

    x.releases.publish(x.id.component(), TWO);
    x.sweep();
    assertThat(x.state().bundle(TWO).orElseThrow().yanked()).isFalse();
  }

  @Test
  void revokedRelease_thatWasYankedAndDrains_endsAtOnce() {
    x.releases.yank(ONE);
    x.sweep();
    assertThat(x.phase(1)).isEqualTo(Slot.Phase.DRAINING);
    assertThat(lost).isEmpty();

    x.releases.revoke(ONE);
    x.sweep();
    assertThat(x.phase(1)).isEqualTo(Slot.Phase.UNLOADING);
    assertThat(lost).containsExactly("old: x 1.0.0 is revoked");
  }

  @Test
  void revokedRelease_whileItIsLoaded_isUnloadedBeforeAnybodyHoldsIt() {
    x.releases.publish(x.id.component(), TWO);
    x.acquire("new", "*");
    x.releases.revoke(TWO);
    x.sweep();
    x.loaded(2);

    assertThat(x.phase(2)).isEqualTo(Slot.Phase.UNLOADING);
    assertThat(x.state().bundle(TWO).orElseThrow().phase()).isEqualTo(Bundle.Phase.QUARANTINED);
    assertThat(x.state().leasesOf(2)).isEmpty();
  }

  @Test
  void oldSlot_whoseHolderAskedForIt_isNotReplaced() {
    x.acquire("bound", "[1.0.0,2.0.0)");
    granted();
    twoIsLoaded();

    assertThat(x.sweep()).isZero();
    assertThat(x.phase(1)).isEqualTo(Slot.Phase.ACTIVE);
  }

  @Test
  void holder_ofTheOldVersion_isToldThatItMayMove_whenItRenews() {
    x.acquire("bound", "1.0.0");
    Lease bound = granted();
    x.tell(new ComponentCommand.Renew(bound, null));
    assertThat(outdated).isEmpty();

    twoIsLoaded();
    x.tell(new ComponentCommand.Renew(bound, null));
    x.tell(new ComponentCommand.Renew(x.state().leasesOf(2).getFirst(), null));
    assertThat(outdated).containsExactly("bound");
    assertThat(lost).isEmpty();
  }

  @Test
  void oldSlot_whoseHolderIsNotKnownSinceARecovery_isNotReplaced() {
    twoIsLoaded();
    x.entity.restart();
    x.tell(
        new AgentReport.InventoryIs(
            List.of(
                new AgentReport.LoadedSlot(1, ONE, runner.getRef(), 1),
                new AgentReport.LoadedSlot(2, TWO, runner.getRef(), 1)),
            List.of()));

    assertThat(x.sweep()).isZero();
  }

  @Test
  void newTask_whileTheChosenReleaseFails_waitsAndLeavesTheOldOneToItsHolder() {
    x.releases.publish(x.id.component(), TWO);
    x.acquire("new", "*");
    x.tell(new AgentReport.LoadFailed(2, LoadStage.FETCH, "no source has it", true));
    x.acquire("new", "*");

    assertThat(x.state().leasesOf(1)).hasSize(1);
    assertThat(x.phase(1)).isEqualTo(Slot.Phase.ACTIVE);
  }

  @Test
  void newTask_whilePinnedToWhatFails_getsNothingElse() {
    x.releases.publish(x.id.component(), TWO);
    x.releases.pin(TWO);
    x.acquire("new", "*");
    x.tell(new AgentReport.LoadFailed(2, LoadStage.FETCH, "no source has it", true));
    x.acquire("new", "*");

    assertThat(x.state().leasesOf(1)).hasSize(1);
  }

  @Test
  void newTask_afterAPinToTheOlderVersion_goesBackToItAndTheNewerDrains() {
    twoIsLoaded();
    x.releases.pin(ONE);
    x.acquire("third", "*");
    assertThat(granted().version()).isEqualTo(ONE);
    x.sweep();

    assertThat(x.phase(2)).isEqualTo(Slot.Phase.DRAINING);
    assertThat(x.phase(1)).isEqualTo(Slot.Phase.ACTIVE);
  }

  @Test
  void updateOfOneComponent_neverTouchesAnother() {
    y.holds("neighbour", "*");
    ComponentState before = y.state();
    y.hands.clear();

    twoIsLoaded();
    x.sweep();
    nanos.addAndGet(DRAIN.plusDays(1).toNanos());
    x.sweep();
    assertThat(x.phase(1)).isEqualTo(Slot.Phase.UNLOADING);

    assertThat(y.sweep()).isZero();
    assertThat(y.state()).isEqualTo(before);
    assertThat(y.hands.orders(AgentCommand.class)).isEmpty();
    assertThat(lost).noneMatch(told -> told.startsWith("neighbour"));
  }
}
