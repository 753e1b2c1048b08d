package io.mycelium.actors.instance;

import static io.mycelium.actors.instance.LeaseModel.INCARNATION;
import static io.mycelium.actors.instance.LeaseModel.ONE;
import static io.mycelium.actors.instance.LeaseModel.TWO;
import static io.mycelium.actors.instance.LeaseModel.granted;
import static io.mycelium.actors.instance.LeaseModel.holder;
import static io.mycelium.actors.instance.LeaseModel.refused;
import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.api.VersionRange;
import io.mycelium.runtime.lifecycle.ComponentEvent;
import io.mycelium.runtime.lifecycle.ComponentEvent.StaleRefused;
import io.mycelium.runtime.lifecycle.ComponentState;
import io.mycelium.runtime.lifecycle.Lease;
import io.mycelium.runtime.lifecycle.LeaseDecisions;
import io.mycelium.runtime.lifecycle.LeaseVerdict;
import io.mycelium.runtime.lifecycle.Slot;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The grant and the end of leases on a slot that is loaded. */
final class LeaseLifecycleTest {
  private final LeaseModel instance = new LeaseModel().activate(ONE);

  @Test
  void acquire_repeated_givesTheSameLease_andStoresNothing() {
    Lease lease = granted(instance.acquire("a"));
    List<ComponentEvent> events = instance.draft.events();

    assertThat(granted(instance.acquire("a"))).isEqualTo(lease);
    assertThat(instance.draft.events()).isEqualTo(events);
  }

  @Test
  void acquire_inARangeThatTheHeldLeaseMisses_givesAnotherLease() {
    instance.acquire("a");
    instance.activate(TWO);

    assertThat(granted(instance.acquire("a", VersionRange.exactly(TWO))).version()).isEqualTo(TWO);
  }

  @Test
  void acquire_byANewerAttempt_endsTheOlderLease_andRefusesItsHolderForGood() {
    instance.acquire("a", 1);
    Lease newer = granted(instance.acquire("a", 2));
    LeaseVerdict.Refuse late = refused(instance.acquire("a", 1));

    assertThat(instance.state().leases()).containsExactly(newer);
    assertThat(late.retryable()).isFalse();
    assertThat(late.reason()).isEqualTo("attempt 1 of task 'a' is older than 2");
    assertThat(instance.draft.events())
        .endsWith(new StaleRefused("acquire", "attempt", 1, 2, holder("a", 1)));
  }

  @Test
  void acquire_underAnIncarnationThatIsNotKnownYet_isToBeRepeated() {
    LeaseVerdict verdict = instance.acquire(holder("a", 1), VersionRange.ANY, INCARNATION + 1, "");

    assertThat(refused(verdict).retryable()).isTrue();
  }

  @Test
  void acquire_underAnEndedOrLostIncarnation_saysThatTheNodeHasEnded() {
    LeaseVerdict ended = instance.acquire(holder("a", 1), VersionRange.ANY, INCARNATION - 1, "");
    instance.draft.add(new ComponentEvent.NodeLost(INCARNATION));

    assertThat(refused(ended).kind()).isEqualTo(LeaseVerdict.Kind.NODE_ENDED);
    assertThat(refused(instance.acquire("a")).kind()).isEqualTo(LeaseVerdict.Kind.NODE_ENDED);
  }

  @Test
  void acquire_atTheLimitOfLeases_isRefusedUntilOneEnds() {
    for (int task = 0; task < ComponentState.MAX_LEASES; task++) {
      instance.acquire("t-" + task);
    }
    assertThat(refused(instance.acquire("a")).retryable()).isTrue();

    LeaseDecisions.release(instance.draft, instance.state().leases().getFirst());
    assertThat(instance.acquire("a")).isInstanceOf(LeaseVerdict.Grant.class);
  }

  @Test
  void acquire_afterARevocation_endsTheLeasesOfThatRelease() {
    instance.acquire("a");
    instance.releases.revoke(ONE);

    assertThat(refused(instance.acquire("b")).retryable()).isFalse();
    assertThat(instance.state().leases()).isEmpty();
  }

  @Test
  void releaseAndExpiry_repeated_endOnlyTheirLease_once() {
    Lease released = granted(instance.acquire("a"));
    Lease silent = granted(instance.acquire("b"));
    Lease kept = granted(instance.acquire("c"));
    for (int time = 0; time < 2; time++) {
      LeaseDecisions.release(instance.draft, released);
      LeaseDecisions.expire(instance.draft, silent, 30_000);
    }

    assertThat(instance.draft.events())
        .endsWith(
            new ComponentEvent.LeaseGranted(kept),
            new ComponentEvent.LeaseReleased(released),
            new ComponentEvent.LeaseExpired(silent, 30_000));
    assertThat(instance.state().leases()).containsExactly(kept);
  }

  @Test
  void drainingSlot_whoseLastLeaseIsReleased_isUnloaded() {
    LeaseDecisions.release(instance.draft, onDrainingSlot());

    assertThat(firstSlot()).isEqualTo(Slot.Phase.UNLOADING);
  }

  @Test
  void drainingSlot_whoseLastLeaseExpires_isUnloaded() {
    LeaseDecisions.expire(instance.draft, onDrainingSlot(), 30_000);

    assertThat(firstSlot()).isEqualTo(Slot.Phase.UNLOADING);
  }

  @Test
  void drainingSlot_whoseLastLeaseIsSuperseded_isUnloaded() {
    instance.acquire(onDrainingSlot().task().value(), 2);

    assertThat(firstSlot()).isEqualTo(Slot.Phase.UNLOADING);
  }

  private Lease onDrainingSlot() {
    Lease lease = granted(instance.acquire("a"));
    instance.draft.add(new ComponentEvent.DrainStarted(lease.generation(), "replaced"));
    return lease;
  }

  private Slot.Phase firstSlot() {
    return instance.state().slots().getFirst().phase();
  }
}
