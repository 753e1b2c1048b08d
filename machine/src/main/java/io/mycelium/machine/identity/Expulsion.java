package io.mycelium.machine.identity;

import io.mycelium.api.NodeId;
import io.mycelium.distribution.release.RevokedNode;
import java.util.List;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A node's response to the revocation of nodes by the fleet's root.
 *
 * @param self this node
 * @param revoked the nodes revoked so far
 * @param remove takes nodes out of the cluster and ends their connections
 * @param ended receives the reason why this process must end
 */
public record Expulsion(
    NodeId self, RevokedNodes revoked, Consumer<List<NodeId>> remove, Consumer<String> ended) {
  private static final Logger LOG = LoggerFactory.getLogger(Expulsion.class);

  /**
   * Applies revocations that the root has signed and the log does not have yet. If this node is
   * revoked, it keeps running until the log says so, because it is the one that appends the
   * statement. Blocks.
   *
   * @return whether this node is among them
   */
  public boolean obeyOfOthers(List<RevokedNode> all) {
    List<RevokedNode> others = all.stream().filter(each -> !each.node().equals(self)).toList();
    obey(others);
    return others.size() < all.size();
  }

  /**
   * Applies the revocations in the release log. All of them are passed in repeatedly, since a
   * revoked node may have joined through a node that had not heard of its revocation. Blocks.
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
