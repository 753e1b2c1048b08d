package io.mycelium.node.api.drain;

import io.mycelium.actors.event.TaskOrigin;
import io.mycelium.api.NodeId;
import io.mycelium.api.TaskId;
import io.mycelium.fleet.api.ListQuery;
import io.mycelium.fleet.api.Outcome;
import io.mycelium.fleet.api.Principal;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.api.TaskSubmission;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** The fleet as a drain needs it. Calls block, and may throw {@code UnavailableException}. */
public record DrainedFleet(Nodes nodes, Tasks tasks, Clock clock) {
  /** Reads and changes nodes. */
  public interface Nodes {
    /** Whether the node is drained; empty if there is no such node. */
    Optional<Boolean> isDrained(NodeId node);

    /** Marks a node as drained, or no longer. */
    Outcome setDrained(NodeId node, boolean drained, Principal who);

    /** The components that declare {@code mycelium.drain}, and have an instance or a resident. */
    List<String> keepersOfData();

    /** The same with the unused components, whose files outlast their instances. */
    List<String> possibleKeepersOfData();

    /** The declared step that moves a task, if one applies to it now. */
    Optional<DeclaredMove> moveOf(Resource task, Duration timeout);

    /** Starts the next attempt of a task on another node, if one can run it. */
    Outcome restart(TaskId task, NodeId from, Principal who);

    /** The work that a task belongs to. */
    TaskOrigin originOf(TaskId task);

    /** Evicts the pods of its Kubernetes node, without waiting for their end. */
    Pods evictPods(NodeId node);
  }

  /**
   * The remaining pods of a node.
   *
   * @param leaving the pods that are expected to end
   * @param problems the obstacles that waiting will not remove
   */
  public record Pods(List<String> leaving, List<String> problems) {
    /** No pods are left. */
    public static final Pods NONE = new Pods(List.of(), List.of());
  }

  /** Reads and changes tasks. */
  public interface Tasks {
    /** The tasks that pass a query. */
    List<Resource> list(ListQuery query);

    /** A task with its details, when it has ended or after the limit. */
    Optional<Resource> await(TaskId task, Duration limit);

    /** Submits a task, subject to the security policy. */
    Outcome submit(TaskSubmission task, Principal who);

    /** Tells a task to stop. */
    Outcome cancel(TaskId task, Principal who);
  }

  /** Monotonic time. */
  public interface Clock {
    /** The time since any fixed moment. */
    Duration now();

    /** Returns after this time. */
    void pause(Duration time);
  }
}
