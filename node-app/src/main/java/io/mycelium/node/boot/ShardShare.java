package io.mycelium.node.boot;

import io.mycelium.cluster.RendezvousHash;
import java.util.Optional;
import java.util.Set;
import java.util.function.DoubleSupplier;
import java.util.stream.IntStream;

/** The part of the spread shards that belongs on this node; at least that of one shard. */
final class ShardShare implements DoubleSupplier {
  private final String node;
  private Set<String> hosts = Set.of();
  private volatile double share = 1;

  ShardShare(String node) {
    this.node = node;
  }

  /** Recomputes the share; without a reachable sclerotium, all reachable nodes host shards. */
  synchronized void update(Set<String> sclerotia, Set<String> reachable) {
    Set<String> chosen = Set.copyOf(sclerotia.stream().filter(reachable::contains).toList());
    Set<String> now = chosen.isEmpty() ? reachable : chosen;
    if (!now.equals(hosts)) {
      hosts = now;
      long own =
          IntStream.range(0, FleetEntities.SPREAD_SHARDS)
              .mapToObj(shard -> RendezvousHash.winner(Integer.toString(shard), now))
              .filter(Optional.of(node)::equals)
              .count();
      share = (double) Math.max(1, own) / FleetEntities.SPREAD_SHARDS;
    }
  }

  @Override
  public double getAsDouble() {
    return share;
  }
}
