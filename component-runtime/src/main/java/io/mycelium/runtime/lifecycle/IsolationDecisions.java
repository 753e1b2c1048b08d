package io.mycelium.runtime.lifecycle;

import io.mycelium.api.Version;
import io.mycelium.distribution.bundle.Isolation;
import io.mycelium.runtime.lifecycle.ComponentEvent.IsolationRaised;
import io.mycelium.runtime.lifecycle.ComponentEvent.LeaseVoided;
import io.mycelium.runtime.lifecycle.ComponentEvent.SlotDied;
import io.mycelium.runtime.lifecycle.ComponentEvent.SlotEndedNode;
import io.mycelium.runtime.lifecycle.ComponentEvent.SlotIsolated;
import io.mycelium.runtime.lifecycle.ComponentEvent.SlotStalled;
import java.time.Duration;
import java.util.function.IntFunction;

/** The rules by which a component's misbehavior raises its isolation and delays its next load. */
public final class IsolationDecisions {
  private IsolationDecisions() {}

  /** Records that a slot has a stronger isolation than a module layer. */
  public static void isolated(
      PendingEvents draft, long generation, Isolation isolation, String why) {
    LoadDecisions.expectLoading(draft, "isolated", generation)
        .filter(slot -> slot.isolation() != isolation)
        .ifPresent(slot -> draft.add(new SlotIsolated(generation, isolation, why)));
  }

  /** Records that the component did not start in time. */
  public static void stalled(PendingEvents draft, long generation, String evidence) {
    LoadDecisions.expectLoading(draft, "stalled", generation)
        .filter(slot -> slot.isolation() == Isolation.LAYER)
        .ifPresent(
            slot -> {
              draft.add(new SlotStalled(slot.version(), generation, evidence));
              raise(draft, slot.version(), "stalled: " + evidence);
            });
  }

  /**
   * Records that the component terminated the node's JVM. The slot has been gone since the node's
   * restart; its generation must be one that the instance has ordered.
   */
  public static void endedNode(
      PendingEvents draft, Version version, long generation, String evidence) {
    if (generation > draft.state().generation()) {
      draft.refuse("ended-node", "generation", generation, draft.state().generation(), null);
      return;
    }
    draft.add(new SlotEndedNode(version, generation, evidence));
    raise(draft, version, "terminated the node: " + evidence);
  }

  /** Applies the consequences of a leak, whose event is already drafted. */
  static void leaked(PendingEvents draft, Slot slot, String path) {
    if (slot.isolation() == Isolation.LAYER) {
      raise(draft, slot.version(), "leaked: " + path);
    }
  }

  private static void raise(PendingEvents draft, Version version, String last) {
    FailureHistory conduct = draft.state().conduct(version);
    if (conduct.strikes() >= FailureHistory.MAX_STRIKES && conduct.isolation() == Isolation.LAYER) {
      draft.add(
          new IsolationRaised(
              version,
              Isolation.LAYER,
              Isolation.PROCESS,
              "%d times in the JVM of the node; the last time it %s"
                  .formatted(conduct.strikes(), last)));
    }
  }

  /**
   * Clears a release's earlier deaths once its slot has run for longer than the longest retry
   * delay.
   */
  public static void works(PendingEvents draft, Slot slot, long workedMs, Duration retryMax) {
    if (workedMs > retryMax.toMillis() && draft.state().conduct(slot.version()).deaths() > 0) {
      draft.add(new ComponentEvent.SlotProven(slot.version(), slot.generation(), workedMs));
    }
  }

  /** Records the death of a slot's process: its leases end, and its next load is delayed. */
  public static void died(
      PendingEvents draft,
      long generation,
      String reason,
      long nowEpochMs,
      IntFunction<Duration> retryAfter) {
    if (draft
        .state()
        .slot(generation)
        .filter(slot -> slot.phase() == Slot.Phase.LOADING)
        .isPresent()) {
      // The report of the load was lost.
      var _ = LoadDecisions.loaded(draft, generation, 0, 0);
    }

    draft
        .state()
        .slot(generation)
        .filter(Slot::works)
        .ifPresent(
            slot -> {
              draft
                  .state()
                  .leasesOf(slot.generation())
                  .forEach(lease -> draft.add(new LeaseVoided(lease, reason)));
              int deaths = draft.state().conduct(slot.version()).deaths() + 1;
              long retryAt = nowEpochMs + retryAfter.apply(deaths).toMillis();
              draft.add(new SlotDied(slot.version(), slot.generation(), reason, retryAt));
            });
  }
}
