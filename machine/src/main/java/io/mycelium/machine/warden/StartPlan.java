package io.mycelium.machine.warden;

import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/**
 * Decides which nodes to start now, and their seeds. One node alone founds the cluster while no
 * node is ready; all others wait for it, so that there are never two clusters of one fleet. Nor do
 * more start at once than the machine can carry: a node that takes too long gives up, and begins
 * again.
 */
final class StartPlan {
  private StartPlan() {}

  /**
   * One start.
   *
   * @param name the node
   * @param seeds where the nodes to join listen; empty for the founder
   */
  record Start(String name, List<MemberAddress> seeds) {}

  /**
   * The starts that are due.
   *
   * @param atOnce how many may start at the same time
   */
  static List<Start> next(Collection<NodeStatus> nodes, long nowNanos, int atOnce) {
    long starting = nodes.stream().filter(NodeStatus::isStarting).count();
    List<String> candidates =
        nodes.stream()
            .filter(node -> node.mayStart(nowNanos))
            .map(NodeStatus::name)
            .sorted()
            .limit(Math.max(0, atOnce - starting))
            .toList();
    List<MemberAddress> seeds =
        nodes.stream()
            .map(NodeStatus::ready)
            .filter(Objects::nonNull)
            .map(ControlLine.Ready::artery)
            .sorted()
            .toList();
    if (!seeds.isEmpty()) {
      return candidates.stream().map(name -> new Start(name, seeds)).toList();
    }
    return starting > 0
        ? List.of()
        : candidates.stream().limit(1).map(name -> new Start(name, List.of())).toList();
  }

  /**
   * The starting nodes whose seeds have all ended. They would wait for those until they give up,
   * and no other node may found the cluster meanwhile.
   *
   * @param seeded the running processes that were started with seeds, by their node's name
   */
  static List<String> stranded(Collection<NodeStatus> nodes, Set<String> seeded) {
    return nodes.stream().anyMatch(node -> node.ready() != null)
        ? List.of()
        : nodes.stream().map(NodeStatus::name).filter(seeded::contains).toList();
  }
}
