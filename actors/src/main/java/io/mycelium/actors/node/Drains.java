package io.mycelium.actors.node;

import io.mycelium.api.NodeId;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The drained nodes, as recorded by the {@code NodeActor}s in this process. The entities of a
 * member live in one process, so its instances know of a drain as soon as the request for it is
 * answered. The rest of the fleet learns of it from the cards some seconds later.
 */
public final class Drains {
  private final Set<NodeId> drained = ConcurrentHashMap.newKeySet();

  /** Whether the node takes no new tasks. */
  public boolean holds(NodeId node) {
    return drained.contains(node);
  }

  /** Records whether the node is drained. */
  void set(NodeId node, boolean nowDrained) {
    if (nowDrained) {
      drained.add(node);
    } else {
      drained.remove(node);
    }
  }
}
