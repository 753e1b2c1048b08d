package io.mycelium.actors.worker;

import io.mycelium.api.NodeId;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;

/** When this member last renewed the lease of each worker. Thread-safe. */
public final class LeaseGrants {
  /** Covers the length of a {@link LossRounds round}, and the time that a worker takes to halt. */
  private static final Duration MARGIN = Duration.ofSeconds(3);

  private final Duration lease;
  private final Map<Start, Long> last = new ConcurrentHashMap<>();

  private record Start(NodeId worker, long incarnation) {}

  /** Grants of leases of this length. */
  public LeaseGrants(Duration lease) {
    this.lease = lease;
  }

  /** The length of a lease. */
  public Duration lease() {
    return lease;
  }

  /** The time without a grant after which a worker has stopped for certain. */
  Duration silence() {
    return lease.plus(MARGIN);
  }

  /** Notes a grant; call it before the worker is answered. */
  public void granted(NodeId worker, long incarnation, long nowNanos) {
    last.put(new Start(worker, incarnation), nowNanos);
  }

  /** The given workers whose incarnation has had no grant for {@link #silence}. */
  public Set<NodeId> silent(Map<NodeId, Long> incarnations, long nowNanos) {
    last.values().removeIf(nanos -> nowNanos - nanos >= silence().toNanos());
    Set<NodeId> silent = new TreeSet<>();
    incarnations.forEach(
        (worker, incarnation) -> {
          if (!last.containsKey(new Start(worker, incarnation))) {
            silent.add(worker);
          }
        });
    return silent;
  }
}
