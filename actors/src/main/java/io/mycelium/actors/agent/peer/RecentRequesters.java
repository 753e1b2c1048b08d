package io.mycelium.actors.agent.peer;

import io.mycelium.api.NodeId;
import io.mycelium.distribution.Digest;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * The nodes that have recently asked this node for a bundle, and so are fetching it. Each requester
 * is told of the others, which is how concurrent downloaders find each other.
 */
public final class RecentRequesters {
  /** The most bundles that are remembered; the most recently requested ones are kept. */
  public static final int MAX_BUNDLES = 256;

  /** The most nodes remembered for each bundle; the most recent ones are kept. */
  public static final int MAX_NODES = 128;

  /** How long a node is remembered; it asks again in half that time while it fetches. */
  public static final Duration KEPT = Duration.ofSeconds(10);

  private final LongSupplier nanos;

  /** The time of each node's latest request, oldest first. */
  private final Map<Digest, Map<NodeId, Long>> askedAtNanos = new LinkedHashMap<>();

  /**
   * Creates an empty record.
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

  /** The other nodes that have recently asked for a bundle. */
  synchronized List<NodeId> besides(Digest root, NodeId asker) {
    long since = nanos.getAsLong() - KEPT.toNanos();
    return askedAtNanos.getOrDefault(root, Map.of()).entrySet().stream()
        .filter(each -> each.getValue() - since > 0 && !each.getKey().equals(asker))
        .map(Map.Entry::getKey)
        .toList();
  }
}
