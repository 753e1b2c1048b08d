package io.mycelium.runtime.lifecycle;

import io.mycelium.api.ComponentId;
import io.mycelium.api.Version;
import io.mycelium.api.VersionRange;
import io.mycelium.runtime.lifecycle.ComponentEvent.LeaseVoided;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Drains the slots of versions that others have replaced. It keeps the range that each holder has
 * asked for, in memory only; after a recovery the holders repeat it with their renewals. A slot is
 * not replaced until all of its holders have done so.
 */
public final class Replacing {
  private static final Duration AUTO_DEADLINE = Duration.ofMinutes(10);

  private final ComponentId component;
  private final Releases releases;
  private final Deferring deferring;
  private final Map<Lease, VersionRange> asked = new HashMap<>();
  private final Timestamps<Lease> draining = new Timestamps<>();
  private final Set<Lease> rolledBack = new HashSet<>();

  public Replacing(ComponentId component, Releases releases, Deferring deferring) {
    this.component = component;
    this.releases = releases;
    this.deferring = deferring;
  }

  /** The holder of a lease has asked for this range. */
  public void asked(Lease lease, VersionRange range) {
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
  public void drainReplaced(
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
        // At the limit, a rollback can load its version only after this slot has ended.
        boolean needsItsSlot =
            draft.state().hasAllSlotsLeased() && releases.isProgram(component, slot.version());
        if ((missing.isEmpty() || needsItsSlot) && !takes.isEmpty()) {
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
  public boolean isOutdated(
      ComponentState state, Lease lease, Consumer<Deferring.Verdict.Ask> ask) {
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

  /**
   * Ends the leases that have drained for too long.
   *
   * @param setting the operator's deadline for all leases; null for none
   */
  public void endOverdue(PendingEvents draft, long nowNanos, @Nullable Duration setting) {
    ComponentState state = draft.state();
    Duration deadline = Objects.requireNonNullElse(setting, AUTO_DEADLINE);
    List<Lease> all =
        state.slots().stream()
            .filter(slot -> slot.phase() == Slot.Phase.DRAINING)
            .flatMap(slot -> state.leasesOf(slot.generation()).stream())
            .toList();
    rolledBack.retainAll(new HashSet<>(all));
    all.forEach(lease -> noteRollback(state, lease));
    List<Lease> limited =
        all.stream().filter(lease -> setting != null || !mayFinish(state, lease)).toList();
    draining.retain(new HashSet<>(limited), nowNanos);
    for (Lease lease : limited) {
      Duration drained = Duration.ofNanos(draining.nanos(lease, nowNanos));
      if (drained.compareTo(deadline) >= 0) {
        String reason =
            "%s %s had %d ms to drain and is unloaded after %d ms: %s"
                .formatted(
                    component,
                    lease.version(),
                    deadline.toMillis(),
                    drained.toMillis(),
                    state.slot(lease.generation()).orElseThrow().detail());
        draft.add(new LeaseVoided(lease, reason));
      }
    }
    LoadDecisions.unloadDrained(draft);
  }

  /**
   * A program's task finishes on its version, unless that is yanked or rolled back. Replicas and
   * residents ask for exactly one version, so only a yank drains their slots.
   */
  private boolean mayFinish(ComponentState state, Lease lease) {
    return releases.isProgram(component, lease.version())
        && state.bundle(lease.version()).filter(Bundle::yanked).isEmpty()
        && !rolledBack.contains(lease);
  }

  /** Only a return to the lease's version undoes its rollback; a newer version does not. */
  private void noteRollback(ComponentState state, Lease lease) {
    VersionRange range = asked.get(lease);
    if (range != null
        && releases.choose(component, range, LeaseDecisions.held(state))
            instanceof Releases.Choice.Take take) {
      int order = take.release().version().compareTo(lease.version());
      if (order < 0) {
        rolledBack.add(lease);
      } else if (order == 0) {
        rolledBack.remove(lease);
      }
    }
  }
}
