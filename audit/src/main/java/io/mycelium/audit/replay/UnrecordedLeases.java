package io.mycelium.audit.replay;

import io.mycelium.actors.event.Envelope;
import io.mycelium.actors.task.TaskLeases;
import io.mycelium.audit.replay.History.Recorded;
import io.mycelium.runtime.lifecycle.Attempts;
import io.mycelium.runtime.lifecycle.ComponentEvent;
import io.mycelium.runtime.lifecycle.ComponentState;
import io.mycelium.runtime.lifecycle.Lease;
import io.mycelium.runtime.lifecycle.LeaseHolder;
import java.time.Instant;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Finds the leases that an instance has granted under a shared one and not recorded, because it was
 * lost first or is about to. The events of their tasks name them.
 */
final class UnrecordedLeases {
  private final Map<Lease, Span> unreleased = new LinkedHashMap<>();

  /** The life of a shared lease in the feed, and the attempts that were recorded until its end. */
  private static final class Span {
    private final Envelope grant;
    private final long from;
    private final Attempts earlier;
    private final Set<LeaseHolder> later = new HashSet<>();
    private boolean isOpen = true;

    Span(Recorded<ComponentEvent, ComponentState> granted) {
      this.grant = granted.envelope();
      this.from = granted.index();
      this.earlier = granted.before().attempts();
    }
  }

  /** Takes the next event of the instance. */
  void add(Recorded<ComponentEvent, ComponentState> recorded) {
    switch (recorded.event()) {
      case ComponentEvent.LeaseGranted(Lease lease) when lease.holder().isShared() ->
          unreleased.put(lease, new Span(recorded));
      case ComponentEvent.LeaseGranted(Lease lease) -> recorded(lease.holder());
      case ComponentEvent.SharedLeaseReleased(Lease lease, var used) -> {
        unreleased.remove(lease);
        used.forEach(this::recorded);
      }
      case ComponentEvent.LeaseExpired e -> end(e.lease());
      case ComponentEvent.LeaseVoided e -> end(e.lease());
      default -> {}
    }
  }

  private void recorded(LeaseHolder holder) {
    unreleased.values().stream()
        .filter(span -> span.isOpen)
        .forEach(span -> span.later.add(holder));
  }

  private void end(Lease lease) {
    Span span = unreleased.get(lease);
    if (span != null) {
      span.isOpen = false;
    }
  }

  private static boolean ends(Envelope event, Lease shared) {
    return switch (History.Kind.INSTANCE.events().decode(event.payload())) {
      case ComponentEvent.SharedLeaseReleased e -> e.lease().equals(shared);
      case ComponentEvent.LeaseExpired e -> e.lease().equals(shared);
      case ComponentEvent.LeaseVoided e -> e.lease().equals(shared);
      default -> false;
    };
  }

  /** The shared leases whose attempts may not all be found, since tasks have left the journal. */
  List<Lease> incomplete(History history) {
    return unreleased.entrySet().stream()
        .filter(entry -> history.mayLackEventsAfter(entry.getValue().from))
        .map(Map.Entry::getKey)
        .toList();
  }

  /** Visits each of those that an attempt had by a time, once. */
  void forEach(History history, Instant time, Consumer<Lease> visitor) {
    Set<LeaseHolder> seen = new HashSet<>();
    unreleased.forEach(
        (shared, span) ->
            history.feed(
                History.Kind.TASK.prefix(),
                span.from,
                history.indexAfter(span.grant, event -> ends(event, shared)),
                event ->
                    TaskLeases.maybeShared(event).stream()
                        .filter(lease -> lease.mayBeUnder(shared))
                        .filter(lease -> span.earlier.of(lease.task()) < lease.attempt())
                        .filter(lease -> !span.later.contains(lease.holder()))
                        .filter(_ -> history.isBy(event.time().wall(), time))
                        .filter(lease -> seen.add(lease.holder()))
                        .forEach(visitor)));
  }
}
