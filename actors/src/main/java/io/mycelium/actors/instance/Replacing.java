package io.mycelium.actors.instance;

import io.mycelium.actors.instance.ComponentEvent.LeaseVoided;
import io.mycelium.api.ComponentId;
import io.mycelium.api.Version;
import io.mycelium.api.VersionRange;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Drains the slots of versions that others have replaced. It keeps the range that each holder has
 * asked for, in memory only; after a recovery the holders repeat it with their renewals. A slot is
 * not replaced until all of its holders have done so.
 */
final class Replacing {
  private final ComponentId component;
  private final Releases releases;
  private final Deferring deferring;
  private final Map<Lease, VersionRange> asked = new HashMap<>();
  private final Timestamps<Long> draining = new Timestamps<>();

  Replacing(ComponentId component, Releases releases, Deferring deferring) {
    this.component = component;
    this.releases = releases;
    this.deferring = deferring;
  }

  /** The holder of a lease has asked for this range. */
  void asked(Lease lease, VersionRange range) {
    asked.put(lease, range);
  }

  /**
   * Drains each leased slot that none of its holders would get now, unless it has deferred that. A
   * newer version replaces it once a new task has loaded that version. An older version is loaded
   * for the purpose, because a rollback must leave no task on the newer one.
   *
   * @param load loads a release that nobody has asked for
   * @param ask receives the slots that must be asked first
   */
  void drainReplaced(
      PendingEvents draft, Consumer<Releases.Release> load, Consumer<Deferring.Verdict.Ask> ask) {
    asked.keySet().retainAll(new HashSet<>(draft.state().leases()));
    Set<Version> working =
        draft.state().slots().stream()
            .filter(slot -> slot.phase() == Slot.Phase.ACTIVE)
            .map(Slot::version)
            .collect(Collectors.toSet());
    for (Slot slot : draft.state().slots()) {
      if (slot.phase() == Slot.Phase.ACTIVE) {
        List<Releases.Choice.Take> takes = replacements(draft.state(), slot, working);
        List<Releases.Release> missing =
            takes.stream()
                .map(Releases.Choice.Take::release)
                .filter(release -> !working.contains(release.version()))
                .toList();
        missing.forEach(load);
        if (missing.isEmpty() && !takes.isEmpty()) {
          replace(draft, slot, takes.getLast(), ask);
        }
      }
    }
  }

  private void replace(
      PendingEvents draft,
      Slot slot,
      Releases.Choice.Take take,
      Consumer<Deferring.Verdict.Ask> ask) {
    switch (deferring.ofSlot(draft.state(), slot, take)) {
      case Deferring.Verdict.Go(String because) ->
          LoadDecisions.drain(
              draft,
              slot.generation(),
              "replaced by %s: %s%s"
                  .formatted(
                      take.release().version(),
                      take.because(),
                      because.isEmpty() ? "" : "; " + because));
      case Deferring.Verdict.Ask question -> ask.accept(question);
      case Deferring.Verdict.Wait put -> {}
    }
  }

  /** The replacements of a slot; empty unless each of its holders would get one. */
  private List<Releases.Choice.Take> replacements(
      ComponentState state, Slot slot, Set<Version> working) {
    List<Lease> holders = state.leasesOf(slot.generation());
    if (!asked.keySet().containsAll(holders)) {
      return List.of();
    }
    Set<Version> held = LeaseDecisions.held(state);
    List<Releases.Choice.Take> takes = new ArrayList<>();
    for (VersionRange range : holders.stream().map(asked::get).collect(Collectors.toSet())) {
      if (!(releases.choose(component, range, held) instanceof Releases.Choice.Take take)
          || take.release().version().equals(slot.version())
          || !(working.contains(take.release().version())
              || take.release().version().compareTo(slot.version()) < 0)) {
        return List.of();
      }
      takes.add(take);
    }
    return takes;
  }

  /**
   * Whether the holder of a lease should look for another version: the leased one is draining, or
   * the rules choose another that is already running, and the leased one has not deferred that.
   *
   * @param ask receives the slots that must be asked first
   */
  boolean isOutdated(ComponentState state, Lease lease, Consumer<Deferring.Verdict.Ask> ask) {
    Optional<Slot> leased = state.slot(lease.generation());
    if (leased.isEmpty() || leased.get().phase() == Slot.Phase.DRAINING) {
      return leased.isPresent();
    }
    boolean isAlone =
        state.slots().stream()
            .filter(slot -> slot.phase() == Slot.Phase.ACTIVE)
            .allMatch(slot -> slot.version().equals(lease.version()));
    if (isAlone
        || !(releases.choose(component, VersionRange.ANY, LeaseDecisions.held(state))
            instanceof Releases.Choice.Take take)
        || take.release().version().equals(lease.version())) {
      return false;
    }
    return switch (deferring.ofSlot(state, leased.get(), take)) {
      case Deferring.Verdict.Go go -> true;
      case Deferring.Verdict.Wait put -> false;
      case Deferring.Verdict.Ask question -> {
        ask.accept(question);
        yield false;
      }
    };
  }

  /** Ends the leases of slots that have drained for too long. */
  void endOverdue(PendingEvents draft, long nowNanos, long deadlineNanos) {
    List<Slot> slots =
        draft.state().slots().stream().filter(slot -> slot.phase() == Slot.Phase.DRAINING).toList();
    draining.retain(slots.stream().map(Slot::generation).toList(), nowNanos);
    for (Slot slot : slots) {
      long drainedNanos = draining.nanos(slot.generation(), nowNanos);
      if (drainedNanos >= deadlineNanos) {
        String reason =
            "%s %s had %d ms to drain and is unloaded after %d ms: %s"
                .formatted(
                    component,
                    slot.version(),
                    deadlineNanos / 1_000_000,
                    drainedNanos / 1_000_000,
                    slot.detail());
        draft
            .state()
            .leasesOf(slot.generation())
            .forEach(lease -> draft.add(new LeaseVoided(lease, reason)));
      }
    }
    LoadDecisions.unloadDrained(draft);
  }
}
