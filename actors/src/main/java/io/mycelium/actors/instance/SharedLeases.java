package io.mycelium.actors.instance;

import io.mycelium.actors.event.Cause;
import io.mycelium.actors.event.TaskOrigin;
import io.mycelium.api.TaskId;
import io.mycelium.runtime.lifecycle.ComponentEvent;
import io.mycelium.runtime.lifecycle.ComponentEvent.LeaseGranted;
import io.mycelium.runtime.lifecycle.ComponentEvent.LeaseReleased;
import io.mycelium.runtime.lifecycle.ComponentEvent.SharedLeaseReleased;
import io.mycelium.runtime.lifecycle.ComponentState;
import io.mycelium.runtime.lifecycle.InstanceId;
import io.mycelium.runtime.lifecycle.Lease;
import io.mycelium.runtime.lifecycle.LeaseHolder;
import io.mycelium.runtime.lifecycle.LoadDecisions;
import io.mycelium.runtime.lifecycle.PendingEvents;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * Grants and takes back the leases of items and steps without a write, while they come in quick
 * succession. One stored lease, which they share, keeps their slot loaded meanwhile.
 *
 * <p>Any other command, at the latest the next sweep, first records them and releases the shared
 * lease, so no other rule meets an unrecorded lease. If the entity is lost before that, the shared
 * lease lasts until it expires, and the attempts that still run get their leases back by renewing.
 */
final class SharedLeases {
  /** The most tasks under one shared lease, which bounds the write that records them. */
  static final int MAX_TASKS = 256;

  /** A shared lease costs two events, so fewer requests in a row are recorded singly. */
  static final int MIN_STREAK = 4;

  static final Duration MAX_GAP = Duration.ofMillis(500);

  private final InstanceId id;
  private final ComponentPorts ports;
  private final LongSupplier writer;

  /** INVARIANT: a share counts only while the state has its lease, since a write may fail. */
  private final List<Share> shares = new ArrayList<>();

  private long number;
  private long streak;
  private long askedAtNanos;

  /**
   * A shared lease, and the changes under it that are not recorded yet.
   *
   * @param open the grants whose attempts still run
   * @param used the attempts that have got and released their leases
   * @param released the releases of recorded leases
   */
  private record Share(
      Lease lease,
      Set<TaskId> tasks,
      Map<Lease, Cause> open,
      List<LeaseHolder> used,
      Map<Lease, Cause> released) {
    Share(Lease lease) {
      this(lease, new HashSet<>(), new LinkedHashMap<>(), new ArrayList<>(), new LinkedHashMap<>());
    }

    boolean takes(TaskId task) {
      return tasks.size() < MAX_TASKS && !tasks.contains(task);
    }
  }

  SharedLeases(InstanceId id, ComponentPorts ports, LongSupplier writer) {
    this.id = id;
    this.ports = ports;
    this.writer = writer;
  }

  private Optional<Share> current(ComponentState state) {
    return shares.stream().filter(share -> state.leases().contains(share.lease())).findFirst();
  }

  /** Counts a request, and tells whether its grant may go unrecorded. */
  boolean admits(ComponentState state, LeaseHolder holder) {
    if (!isBulk(holder.task())) {
      return false;
    }
    long now = ports.nanos().getAsLong();
    streak = now - askedAtNanos > MAX_GAP.toNanos() ? 1 : streak + 1;
    askedAtNanos = now;
    // INVARIANT: the state knows an attempt exactly if its unrecorded lease has been recorded.
    return isUnknown(state, holder)
        && state.leases().size() + MAX_TASKS < ComponentState.MAX_LEASES
        && current(state).map(share -> share.takes(holder.task())).orElse(streak >= MIN_STREAK);
  }

  /** The events to store in place of a grant; empty if the shared lease is on another slot. */
  Optional<List<ComponentEvent>> grant(ComponentState state, Lease lease, Cause cause) {
    Optional<Share> current = current(state);
    Share share = current.orElseGet(() -> open(lease));
    if (share.lease().generation() != lease.generation()) {
      return Optional.empty();
    }
    share.tasks().add(lease.task());
    share.open().put(lease, cause);
    return Optional.of(current.isPresent() ? List.of() : List.of(new LeaseGranted(share.lease())));
  }

  private Share open(Lease first) {
    String name = "%s-%d-%d".formatted(id.node().shortForm(), writer.getAsLong(), ++number);
    shares.add(new Share(first.of(LeaseHolder.shared(name))));
    return shares.getLast();
  }

  /** Takes a lease back without a write; false if its release must be stored now. */
  boolean release(ComponentState state, Lease lease, Cause cause) {
    Share share = current(state).orElse(null);
    if (share == null) {
      return false;
    }
    if (share.open().remove(lease) != null) {
      return share.used().add(lease.holder());
    }
    if (!isBulk(lease.task()) || !share.takes(lease.task()) || !state.leases().contains(lease)) {
      return false;
    }
    share.tasks().add(lease.task());
    share.released().put(lease, cause);
    return true;
  }

  /** Drafts all that is not recorded yet, and the end of the shared lease, which it returns. */
  Optional<Lease> record(PendingEvents draft) {
    Share share = current(draft.state()).orElse(null);
    if (share == null) {
      return Optional.empty();
    }
    // After a failed write, another host of the entity may have recorded some of them.
    share.released().keySet().stream()
        .filter(lease -> draft.state().leases().contains(lease))
        .forEach(lease -> draft.add(new LeaseReleased(lease)));
    share.open().keySet().stream()
        .filter(lease -> isUnknown(draft.state(), lease.holder()))
        .forEach(lease -> draft.add(new LeaseGranted(lease)));
    draft.add(
        new SharedLeaseReleased(
            share.lease(),
            share.used().stream().filter(holder -> isUnknown(draft.state(), holder)).toList()));
    LoadDecisions.unloadDrained(draft);
    return Optional.of(share.lease());
  }

  /** Drafts the grant of a lease that was given under a shared lease, whose entity was lost. */
  static void restore(PendingEvents draft, Lease lease) {
    ComponentState state = draft.state();
    if (isUnknown(state, lease.holder())
        && isBulk(lease.task())
        && state.leases().size() < ComponentState.MAX_LEASES
        && state.leases().stream().anyMatch(lease::mayBeUnder)) {
      draft.add(new LeaseGranted(lease));
    }
  }

  /** The cause of an event that is not caused by the command whose write it joins. */
  Optional<Cause> causeOf(ComponentEvent event) {
    return switch (event) {
      case LeaseGranted(Lease lease) when lease.holder().isShared() -> Optional.of(ofNode());
      case SharedLeaseReleased _ -> Optional.of(ofNode());
      case LeaseGranted(Lease lease) ->
          shares.stream().flatMap(is -> Stream.ofNullable(is.open().get(lease))).findFirst();
      case LeaseReleased(Lease lease) ->
          shares.stream().flatMap(is -> Stream.ofNullable(is.released().get(lease))).findFirst();
      default -> Optional.empty();
    };
  }

  private Cause ofNode() {
    return Cause.of("node:" + id.node(), "Share");
  }

  /** Drops a share whose end is stored. */
  void forget(Lease shared) {
    shares.removeIf(share -> share.lease().equals(shared));
  }

  /** Drops the shares that a failed write has ended after all, or has never begun. */
  void recovered(ComponentState state) {
    shares.removeIf(share -> !state.leases().contains(share.lease()));
  }

  private static boolean isUnknown(ComponentState state, LeaseHolder holder) {
    return state.attemptOf(holder.task()) < holder.attempt();
  }

  private static boolean isBulk(TaskId task) {
    return TaskOrigin.claimedBy(task).isBulk();
  }
}
