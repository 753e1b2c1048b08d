package io.mycelium.cluster;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * The shard allocation rules, as pure functions of the available members. A {@link Rule#HOME} shard
 * is named after a node and runs there while that node is available. Every other shard is assigned
 * by rendezvous hashing to a sclerotium, or to any host while there is no sclerotium.
 */
final class ShardPlan {
  /** The most shards that one rebalance moves, to limit the load after a membership change. */
  static final int MAX_MOVES_PER_ROUND = 20;

  /** The allocation rule of an entity type's shards. */
  enum Rule {
    /** The shard id is a node id. */
    HOME,
    /** The shard id is any text. */
    RENDEZVOUS
  }

  /**
   * A member that can have shards: up, reachable, not leaving.
   *
   * @param node its node id
   * @param sclerotium whether it is a sclerotium
   */
  record Host(String node, boolean sclerotium) {}

  private ShardPlan() {}

  /** The node that the shard belongs to; nothing when no host is there. */
  static Optional<String> place(Rule rule, String shard, Collection<Host> hosts) {
    if (rule == Rule.HOME && hosts.stream().anyMatch(host -> host.node().equals(shard))) {
      return Optional.of(shard);
    }
    List<String> sclerotia = hosts.stream().filter(Host::sclerotium).map(Host::node).toList();
    return RendezvousHash.winner(
        shard, sclerotia.isEmpty() ? hosts.stream().map(Host::node).toList() : sclerotia);
  }

  /**
   * The shards to move, at most {@link #MAX_MOVES_PER_ROUND}. Empty while a node in {@code current}
   * is not a host: every such node must answer before a shard moves, so an unavailable one would
   * block the move, and with it the reallocation of its own shards.
   *
   * @param current the shards by the node that hosts them now, including nodes without shards
   * @param moving the shards that are moving; while any is, no other move starts
   */
  static Set<String> misplaced(
      Rule rule,
      Map<String, ? extends Collection<String>> current,
      Set<String> moving,
      Collection<Host> hosts) {
    Set<String> misplaced = new TreeSet<>();
    if (!mayMove(current.keySet(), moving, hosts)) {
      return misplaced;
    }
    current.forEach(
        (node, shards) -> {
          for (String shard : shards) {
            Optional<String> belongs = place(rule, shard, hosts);
            if (misplaced.size() < MAX_MOVES_PER_ROUND
                && belongs.isPresent()
                && !belongs.get().equals(node)) {
              misplaced.add(shard);
            }
          }
        });
    return misplaced;
  }

  /** Whether no shard is moving, and all nodes with a region can answer. */
  static boolean mayMove(Set<String> withRegion, Set<String> moving, Collection<Host> hosts) {
    return moving.isEmpty()
        && hosts.stream().map(Host::node).collect(Collectors.toSet()).containsAll(withRegion);
  }
}
