package io.mycelium.actors.placement;

import io.mycelium.actors.capability.NodeDisk;
import io.mycelium.actors.placement.FleetView.NodeFacts;
import io.mycelium.actors.placement.FleetView.ReleaseFacts;
import io.mycelium.actors.task.body.NetworkTask;
import io.mycelium.actors.task.body.Work;
import java.util.List;

/**
 * Estimates from the nodes' reports whether a task has room. The size of its outputs is unknown.
 *
 * @param releases the newest releases of the components that the task names
 */
public record NodeRoom(Work work, List<ReleaseFacts> releases, long inputBytes, FleetView view) {
  public static NodeRoom of(NetworkTask body, FleetView view) {
    return new NodeRoom(
        body.work(),
        body.loads().stream()
            .flatMap(need -> view.releases().resolve(need.component(), need.range()).stream())
            .toList(),
        Placement.inputBytes(body.work()),
        view);
  }

  /** A node's disk space for files. Until the node has reported it, its card's figure counts. */
  public long diskBytes(NodeFacts node) {
    return view.capabilities()
        .diskOf(node.node())
        .map(NodeDisk::roomBytes)
        .orElse(node.capacity().diskFreeBytes());
  }

  /** Whether the node has free disk space left after it fetches the missing bundles and inputs. */
  public boolean hasDisk(NodeFacts node) {
    long left = diskBytes(node) - Placement.missingBytes(node, releases);
    return left > inputBytes || left > inputBytes - heldBytes(node);
  }

  private long heldBytes(NodeFacts node) {
    return releases.isEmpty()
        ? 0
        : view.load().on(node.node(), releases.getFirst().component(), 0).inputBytes();
  }

  /** Whether the node also has the memory to load the task's components. */
  public boolean canLoad(NodeFacts node) {
    return hasDisk(node) && Placement.noRoom(node, work.requirements(), releases) == null;
  }
}
