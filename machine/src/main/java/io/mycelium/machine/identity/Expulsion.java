package io.mycelium.machine.identity;

import io.mycelium.api.NodeId;
import io.mycelium.distribution.release.RevokedNode;
import java.util.List;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What a node does about nodes that the root of the fleet has revoked.
 *
 * @param self this node
 * @param revoked who that is so far
 * @param remove takes nodes out of the cluster and ends their connections
 * @param ended hears why this process must end
 */
public record Expulsion(
    NodeId self, RevokedNodes revoked, Consumer<List<NodeId>> remove, Consumer<String> ended) {
  private static final Logger LOG = LoggerFactory.getLogger(Expulsion.class);

  /**
   * Obeys what the root has signed and the log does not say yet. If it is this node that was
   * revoked it goes on until the log says so, for it is the one that tells the log. Blocks.
   *
   * @return whether this node is among them
   */
  public boolean obeyOfOthers(List<RevokedNode> all) {
    List<RevokedNode> others = all.stream().filter(each -> !each.node().equals(self)).toList();
    obey(others);
    return others.size() < all.size();
  }

  /**
   * Obeys the release log. It is told all who were revoked again and again, for one of them may
   * have joined over a node that had not heard of it. Blocks.
   */
  public void obey(List<RevokedNode> all) {
    if (all.isEmpty()) {
      return;
    }
    List<RevokedNode> fresh = revoked.keep(all);
    remove.accept(all.stream().map(RevokedNode::node).toList());
    for (RevokedNode each : fresh) {
      LOG.warn(
          "node {} is excluded from the fleet because its key was revoked: {}",
          each.node(),
          each.reason());
      if (each.node().equals(self)) {
        ended.accept("the key of this node was revoked: " + each.reason());
      }
    }
  }
}
