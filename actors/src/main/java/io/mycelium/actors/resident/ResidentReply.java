package io.mycelium.actors.resident;

import io.mycelium.actors.event.WireMessage;
import io.mycelium.api.NodeId;
import io.mycelium.api.TaskId;
import io.mycelium.api.Version;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The replies of {@link ResidentActor}. */
public sealed interface ResidentReply extends WireMessage {
  /** There is no resident of this name. */
  record Unknown() implements ResidentReply {}

  /** The resident has another rule, which stays. */
  record OtherRule() implements ResidentReply {}

  /**
   * The current status of the resident.
   *
   * @param reason why the resident does not run on every selected node; empty if it does
   * @param nodes the nodes that are selected or still have a task
   */
  record Description(
      String name, ResidentRule rule, Status status, String reason, List<NodeLine> nodes)
      implements ResidentReply {
    /** Copies the list. */
    public Description {
      nodes = List.copyOf(nodes);
    }
  }

  /** The resident on one node; {@code task} and {@code version} are null while it has no task. */
  record NodeLine(
      NodeId node,
      Status status,
      @Nullable TaskId task,
      @Nullable Version version,
      int failures,
      String reason) {}

  /** A resident's status on a node. Its overall status is the first of these that any node has. */
  enum Status {
    /** A task has ended unexpectedly, and its successor does not run steadily yet. */
    FAILING,
    /** A task runs that has to be replaced, or is being stopped for that. */
    UPDATING,
    /** A task is submitted but does not run yet, or its version is not yet known. */
    STARTING,
    /** A task is being stopped for good. */
    STOPPING,
    /** A task runs as the rule asks. */
    RUNNING,
    /** There is nothing to run: the selector matches no node, or only skipped ones. */
    WAITING,
    /** The resident is being removed. */
    REMOVING
  }
}
