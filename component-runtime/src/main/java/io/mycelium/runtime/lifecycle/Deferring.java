package io.mycelium.runtime.lifecycle;

import io.mycelium.api.Component;
import io.mycelium.api.Version;
import io.mycelium.api.VersionRange;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;

/**
 * Decides whether tasks move to a newer version yet, or the version in use defers that. Deferrals
 * are stored. Which slots may be asked, were asked and have agreed is kept in memory only, so they
 * are asked again after a recovery.
 */
public final class Deferring {
  /** How long to wait for an answer; the node agent answers for a slot that does not. */
  public static final Duration ANSWER_LIMIT = Duration.ofSeconds(5);

  private final LongSupplier nowEpochMs;
  private final LongSupplier nanos;
  private final Set<Long> mayDefer = new HashSet<>();
  private final Map<Replacement, Long> askedAtNanos = new HashMap<>();
  private final Set<Replacement> agreed = new HashSet<>();

  /** A slot and the version that is to take its place. */
  record Replacement(long generation, Version to) {}

  /** The decision on a replacement. */
  public sealed interface Verdict {
    /** The slot is replaced; the reason is human-readable, and empty in the usual case. */
    record Go(String because) implements Verdict {}

    /** The slot is asked first, and nothing is done until it has answered. */
    record Ask(Slot slot, Version to) implements Verdict {}

    /** The slot has deferred the replacement. */
    record Wait(Deferral deferral) implements Verdict {}
  }

  private static final Verdict GO = new Verdict.Go("");

  public Deferring(LongSupplier nowEpochMs, LongSupplier nanos) {
    this.nowEpochMs = nowEpochMs;
    this.nanos = nanos;
  }

  /** The slot wants to be asked. */
  public void mayDefer(long generation) {
    mayDefer.add(generation);
  }

  /**
   * Decides on a new lease that would take a version that is not loaded. A version in use can defer
   * only for tasks whose range includes it.
   */
  Verdict ofLease(ComponentState state, VersionRange range, Releases.Choice.Take take) {
    Version to = take.release().version();
    boolean isThere = state.liveSlots().stream().anyMatch(slot -> slot.version().equals(to));
    return isThere
        ? GO
        : state.slots().stream()
            .filter(slot -> slot.phase() == Slot.Phase.ACTIVE)
            .filter(slot -> state.refCount(slot.generation()) > 0)
            .filter(slot -> range.contains(slot.version()))
            .max(Comparator.comparing(Slot::version).thenComparingLong(Slot::generation))
            .map(slot -> ofSlot(state, slot, take))
            .orElse(GO);
  }

  /** Decides on a leased slot whose holders would get another version now. */
  public Verdict ofSlot(ComponentState state, Slot slot, Releases.Choice.Take take) {
    Replacement replacement = new Replacement(slot.generation(), take.release().version());
    boolean isHeard =
        agreed.contains(replacement)
            || nanos.getAsLong() - askedAtNanos.getOrDefault(replacement, nanos.getAsLong())
                >= ANSWER_LIMIT.toNanos();
    return decide(
        slot,
        take,
        state.deferral(slot.generation()),
        new Heard(mayDefer.contains(slot.generation()), isHeard),
        nowEpochMs.getAsLong());
  }

  /**
   * A slot's answers so far.
   *
   * @param mayDefer whether the slot wants to be asked
   * @param agrees whether the slot has agreed to this replacement, or did not answer
   */
  public record Heard(boolean mayDefer, boolean agrees) {}

  /**
   * Decides on a replacement. Only an update to a newer version can be deferred, never a rollback
   * or a pin. A yanked version drains before this is called.
   */
  public static Verdict decide(
      Slot slot, Releases.Choice.Take take, Optional<Deferral> last, Heard heard, long nowEpochMs) {
    Version to = take.release().version();
    if (take.only() || to.compareTo(slot.version()) <= 0) {
      return GO;
    }
    if (last.isPresent()) {
      if (nowEpochMs >= last.get().endEpochMs()) {
        return new Verdict.Go(
            "deferred %d times in %d ms, the limit is %d ms"
                .formatted(
                    last.get().answers(),
                    nowEpochMs - last.get().sinceEpochMs(),
                    Component.MAX_DEFER_TOTAL.toMillis()));
      }
      long leftMs = last.get().untilEpochMs() - nowEpochMs;
      // If the clock was set back, more time is left than one answer can grant.
      if (leftMs > 0 && leftMs <= Component.MAX_DEFER.toMillis()) {
        return new Verdict.Wait(last.get());
      }
    }
    return heard.mayDefer() && !heard.agrees() ? new Verdict.Ask(slot, to) : GO;
  }

  /** Whether to send the question; false while its answer is awaited. */
  public boolean asks(Verdict.Ask question) {
    return askedAtNanos.putIfAbsent(
            new Replacement(question.slot().generation(), question.to()), nanos.getAsLong())
        == null;
  }

  /** Takes a slot's answer, and drafts the deferral if the slot asks for one and still may. */
  public void answered(PendingEvents draft, long generation, Version next, long deferMs) {
    Replacement replacement = new Replacement(generation, next);
    ComponentState state = draft.state();
    mayDefer.retainAll(state.slots().stream().map(Slot::generation).toList());
    agreed.removeIf(is -> state.slot(is.generation()).isEmpty());
    boolean isAsked = askedAtNanos.remove(replacement) != null;
    Optional<Slot> slot = state.slot(generation).filter(is -> is.phase() == Slot.Phase.ACTIVE);
    if (!isAsked || slot.isEmpty()) {
      return;
    }
    long now = nowEpochMs.getAsLong();
    long until =
        Math.min(
            now + Math.min(deferMs, Component.MAX_DEFER.toMillis()),
            state.deferral(generation).map(Deferral::endEpochMs).orElse(Long.MAX_VALUE));
    if (until > now) {
      draft.add(
          new ComponentEvent.UpdateDeferred(slot.get().version(), generation, next, now, until));
    } else {
      agreed.add(replacement);
    }
  }
}
