package io.mycelium.node.api.drain;

import io.mycelium.api.NodeId;
import io.mycelium.fleet.api.Outcome;
import io.mycelium.fleet.api.Principal;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.api.ResourceKind;
import io.mycelium.fleet.routes.NodesApi;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * The fleet as a removal needs it. Calls block.
 *
 * @param self the member that does the work
 * @param list lists the nodes and the components
 * @param lastCopies the data that only one member has
 * @param release appends a statement to the release log
 */
public record RemovalPorts(
    NodeId self,
    DrainedFleet fleet,
    Function<ResourceKind, List<Resource>> list,
    Function<NodeId, NodesApi.LastCopiesFacts> lastCopies,
    BiFunction<byte[], Principal, Outcome> release,
    Workers workers) {

  /** Removes workers without the root. */
  public interface Workers {
    /** Whether the node is or was a worker. */
    boolean isWorker(NodeId node);

    /** Whether this worker was removed, with or without the root. */
    boolean isRemoved(NodeId node);

    /** Why only the root can remove this node now; empty if an admin can. */
    Optional<String> needsRoot(NodeId node);

    /** How many finished logs only the worker has; empty if it does not say. */
    OptionalInt uncopiedLogs(NodeId worker);

    /** Removes its name's settings, and the worker unless it is revoked; returns notes. */
    List<String> remove(NodeId worker, Principal who);

    /** Has the supervisor drop a removed worker that has ended; returns whether it is gone. */
    boolean forget(NodeId worker);
  }
}
