package io.mycelium.actors.instance;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.api.TaskId;
import io.mycelium.api.Version;
import io.mycelium.api.VersionRange;
import io.mycelium.runtime.lifecycle.ComponentEvent;
import io.mycelium.runtime.lifecycle.ComponentState;
import io.mycelium.runtime.lifecycle.Deferring;
import io.mycelium.runtime.lifecycle.LeaseDecisions;
import io.mycelium.runtime.lifecycle.LeaseHolder;
import io.mycelium.runtime.lifecycle.LeaseRequest;
import io.mycelium.runtime.lifecycle.LeaseVerdict;
import io.mycelium.runtime.lifecycle.LoadDecisions;
import io.mycelium.runtime.lifecycle.PendingEvents;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** An instance of a drained node: who holds a lease keeps it, nobody else gets one. */
class DrainedTest {
  private static final Version ONE = Version.parse("1.0.0");

  private final AtomicBoolean drained = new AtomicBoolean();
  private final FakeReleases releases = new FakeReleases();
  private final LeaseDecisions leasing =
      new LeaseDecisions(
          Histories.ID,
          releases,
          new Deferring(() -> 0, () -> 0),
          drained::get,
          Duration.ofMinutes(5));
  private final PendingEvents draft = new PendingEvents(active());

  DrainedTest() {
    releases.publish(Histories.ID.component(), ONE);
  }

  private static ComponentState active() {
    return ComponentState.EMPTY
        .after(new ComponentEvent.Registered(1))
        .after(new ComponentEvent.DiscoveryStarted(ONE, FakeReleases.rootOf(ONE), 1))
        .after(new ComponentEvent.LoadStarted(ONE, 1, FakeReleases.rootOf(ONE), 1))
        .after(new ComponentEvent.SlotActivated(1, 1, 1));
  }

  private LeaseVerdict acquire(String task) {
    return acquire(task, null);
  }

  private LeaseVerdict acquire(String task, @Nullable Version adopted) {
    return leasing.acquire(
        draft,
        new LeaseRequest(
            VersionRange.ANY,
            new LeaseRequest.Asked(Histories.ID.component(), new LeaseHolder(new TaskId(task), 1)),
            1,
            "",
            adopted),
        0);
  }

  @Test
  void lease_onADrainedNode_isRefusedForGood_exceptToWhoHoldsIt() {
    LeaseVerdict before = acquire("before");
    assertThat(before).isInstanceOf(LeaseVerdict.Grant.class);
    drained.set(true);

    assertThat(acquire("before")).isEqualTo(before);
    assertThat(acquire("after"))
        .isEqualTo(
            new LeaseVerdict.Refuse(
                "node %s is drained: it takes no new task"
                    .formatted(Histories.ID.node().shortForm()),
                false,
                LeaseVerdict.Kind.DRAINED));

    draft.add(new ComponentEvent.LeaseVoided(((LeaseVerdict.Grant) before).lease(), "died"));
    assertThat(acquire("before")).as("again, under the same attempt").isEqualTo(before);

    drained.set(false);
    assertThat(acquire("after")).isInstanceOf(LeaseVerdict.Grant.class);
  }

  @Test
  void lease_ofAPausedAttempt_isGrantedOnItsOwnVersion_unlessThatIsWithdrawn() {
    drained.set(true);
    releases.publish(Histories.ID.component(), Version.parse("2.0.0"));

    assertThat(((LeaseVerdict.Grant) acquire("paused", ONE)).lease().version()).isEqualTo(ONE);

    releases.revoke(ONE);
    assertThat(acquire("other", ONE))
        .isEqualTo(new LeaseVerdict.Refuse(Histories.ID.component() + " 1.0.0 is revoked", false));
  }

  @Test
  void lease_onADrainedNode_isGrantedToTheNodeItself() {
    drained.set(true);

    assertThat(acquire(LeaseHolder.ofCore("1").task().value()))
        .isInstanceOf(LeaseVerdict.Grant.class);
  }

  @Test
  void lease_ofAPausedAttempt_waitsWhileARevocationMayBeUnread() {
    releases.isBehind = true;

    assertThat(acquire("paused", ONE))
        .isInstanceOfSatisfying(
            LeaseVerdict.Refuse.class, refusal -> assertThat(refusal.retryable()).isTrue());
  }

  @Test
  void lease_ofAPausedAttempt_sharesTheSlotOfItsReplacedVersion() {
    acquire("first", ONE);
    LoadDecisions.drain(draft, 1, "replaced");

    assertThat(acquire("second", ONE)).isInstanceOf(LeaseVerdict.Grant.class);
    assertThat(draft.state().refCount(1)).isEqualTo(2);
  }

  @Test
  void lease_onADrainedNode_isGrantedOnAComponentThatServesData() {
    drained.set(true);
    releases.servesData = true;

    assertThat(acquire("serve")).isInstanceOf(LeaseVerdict.Grant.class);
  }
}
