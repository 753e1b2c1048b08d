package io.mycelium.actors.agent.peer;

import io.mycelium.api.NodeId;
import io.mycelium.distribution.Digest;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * Who has asked this node for a bundle lately, and so is fetching it. Told to whoever asks for the
 * same one, this is how nodes that fetch at the same time find each other.
 */
public final class RecentRequesters {
  /** How many bundles are remembered, those that were asked for last. */
  public static final int MAX_BUNDLES = 256;

  /** How many nodes of each, those that have asked last. */
  public static final int MAX_NODES = 128;

  /** How long a node is remembered; it asks again in half that time while it fetches. */
  public static final Duration KEPT = Duration.ofSeconds(10);

  private final LongSupplier nanos;

  /** When each node has asked; those that have asked last are last. */
  private final Map<Digest, Map<NodeId, Long>> askedAtNanos = new LinkedHashMap<>();

  /**
   * Nobody yet.
   *
   * @param nanos a monotonic clock in nanoseconds
   */
  public RecentRequesters(LongSupplier nanos) {
    this.nanos = nanos;
  }

  /** A node asks for a bundle. */
  synchronized void met(Digest root, NodeId asker) {
    Map<NodeId, Long> nodes = askedAtNanos.remove(root);
    nodes = nodes == null ? new LinkedHashMap<>() : nodes;
    nodes.remove(asker);
    nodes.put(asker, nanos.getAsLong());
    dropFirst(nodes, MAX_NODES);
    askedAtNanos.put(root, nodes);
    dropFirst(askedAtNanos, MAX_BUNDLES);
  }

  private static <K> void dropFirst(Map<K, ?> map, int most) {
    if (map.size() > most) {
      map.remove(map.keySet().iterator().next());
    }
  }

  /** Who else has asked for a bundle lately. */
  synchronized List<NodeId> besides(Digest root, NodeId asker) {
    long since = nanos.getAsLong() - KEPT.toNanos();
    return askedAtNanos.getOrDefault(root, Map.of()).entrySet().stream()
        .filter(each -> each.getValue() - since > 0 && !each.getKey().equals(asker))
        .map(Map.Entry::getKey)
        .toList();
  }
}
