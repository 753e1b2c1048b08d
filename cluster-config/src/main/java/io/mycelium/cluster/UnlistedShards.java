package io.mycelium.cluster;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Finds the home shards of nodes that the fleet no longer lists. Sharding never drops a shard by
 * itself, and replicates the list of all shards with each new one. Thread-safe.
 */
final class UnlistedShards {
  /** A node that starts has a shard a moment before it is listed, so two checks must agree. */
  static final Duration CHECK_EVERY = Duration.ofSeconds(10);

  private final Supplier<CompletionStage<Set<String>>> listed;
  private final LongSupplier nanos;
  private long dueNanos;
  private Set<String> suspects = Set.of();
  private Set<String> unlisted = Set.of();

  UnlistedShards(Supplier<CompletionStage<Set<String>>> listed, LongSupplier nanos) {
    this.listed = listed;
    this.nanos = nanos;
    this.dueNanos = nanos.getAsLong();
  }

  /** The given shards that are known to be unlisted; starts a check if one is due. */
  synchronized List<String> among(Set<String> shards) {
    if (!shards.isEmpty() && nanos.getAsLong() - dueNanos >= 0) {
      dueNanos = nanos.getAsLong() + CHECK_EVERY.toNanos();
      var _ = listed.get().thenAccept(nodes -> checked(shards, nodes));
    }
    return shards.stream().filter(unlisted::contains).sorted().toList();
  }

  synchronized boolean has(String shard) {
    return unlisted.contains(shard);
  }

  private synchronized void checked(Set<String> shards, Set<String> nodes) {
    Set<String> missing =
        shards.stream().filter(shard -> !nodes.contains(shard)).collect(Collectors.toSet());
    unlisted = missing.stream().filter(suspects::contains).collect(Collectors.toSet());
    suspects = missing;
  }
}
