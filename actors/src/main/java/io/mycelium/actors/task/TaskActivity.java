package io.mycelium.actors.task;

import io.mycelium.actors.event.TaskOrigin;
import io.mycelium.actors.placement.TaskMemory;
import io.mycelium.api.ComponentId;
import io.mycelium.api.NodeId;
import java.time.Instant;
import java.util.List;

/**
 * Whether an open task makes progress.
 *
 * @param since when it last made progress, or became ready to run
 * @param nodes where it waits for room if it is queued; else the node of its attempt, if any
 * @param memory its share of the memory for components, or its lack of it
 */
public record TaskActivity(
    TaskOrigin origin,
    Kind kind,
    ComponentId component,
    Instant since,
    List<NodeId> nodes,
    TaskMemory memory) {
  /** An activity that neither holds nor lacks memory for components. */
  public TaskActivity(
      TaskOrigin origin, Kind kind, ComponentId component, Instant since, List<NodeId> nodes) {
    this(origin, kind, component, since, nodes, TaskMemory.NONE);
  }

  TaskActivity with(TaskMemory other) {
    return new TaskActivity(origin, kind, component, since, nodes, other);
  }

  /** The state of a task's progress. */
  public enum Kind {
    /**
     * The task waits for a time or for other tasks, as a pipeline does, or runs a virtual machine.
     */
    PASSIVE,
    /** Its operation runs. */
    WORKING,
    /** The task waits for room that other tasks hold. */
    QUEUED,
    /** Services and residents leave too little memory for its program on every eligible node. */
    NO_ROOM,
    /** Its attempt waits for its node, or for its adoption there. */
    PAUSED,
    /** No node could take it, even without other tasks. */
    NO_NODE,
    /** Running tasks hold as many versions of its program as a node can load. */
    VERSION_LIMIT,
    /** Its components are being fetched or loaded. */
    PREPARING,
    /** Its attempt waits for other nodes to send its inputs, or to take its outputs. */
    AWAITING_FILES,
    /** Several attempts have failed or were lost, and no later one has run for long. */
    FAILING
  }
}
