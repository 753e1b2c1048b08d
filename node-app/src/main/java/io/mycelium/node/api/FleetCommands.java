package io.mycelium.node.api;

import io.mycelium.actors.resident.ResidentName;
import io.mycelium.api.ComponentId;
import io.mycelium.api.NodeId;
import io.mycelium.api.TaskId;
import io.mycelium.fleet.api.Outcome;
import io.mycelium.fleet.api.PinOrder;
import io.mycelium.fleet.api.PolicyOrder;
import io.mycelium.fleet.api.PreheatOrder;
import io.mycelium.fleet.api.Principal;
import io.mycelium.fleet.api.RolloutOrder;
import io.mycelium.fleet.api.TaskSubmission;
import java.util.Optional;

/** Changes the fleet. Each call blocks until the change is on disk or refused. */
public interface FleetCommands {
  /** Appends a signed statement (publish, yank, delegate) to the release log. */
  Outcome release(byte[] statement, Principal who);

  /** Submits a task; the same id with the same body is one task. */
  Outcome submit(TaskSubmission task, Principal who);

  /** A short, blocking wait that a client's submission should make first, if the node is behind. */
  default Optional<Runnable> delayOf(TaskSubmission task) {
    return Optional.empty();
  }

  /** Tells a task to stop. */
  Outcome cancel(TaskId task, Principal who);

  /** Runs a failed or cancelled task again; {@code force} skips the wait of on-cut-off. */
  Outcome retry(TaskId task, boolean force, Principal who);

  /** Submits the work of an ended task under a new id, for the release that it ran. */
  Outcome rerun(TaskId task, TaskId newId, Principal who);

  /** Adds a resident; the same rule again changes nothing. */
  Outcome addResident(ResidentOrder order, Principal who);

  /** Begins to stop a resident's tasks; the resident is gone when they have ended. */
  Outcome removeResident(ResidentName name, Principal who);

  /** Sets how a component is updated. */
  Outcome policy(PolicyOrder order, Principal who);

  /** Pins a component to a version, or removes the pin. */
  Outcome pin(PinOrder order, Principal who);

  /** Orders copies of a bundle ahead of their use; they arrive after the answer. */
  Outcome preheat(PreheatOrder order, Principal who);

  /** Begins a rollout, or reports the nodes and tasks that it would affect. */
  Outcome rollout(RolloutOrder order, Principal who);

  /** Aborts a rollout, and returns to the earlier version. */
  Outcome abortRollout(ComponentId component, Principal who);

  /** Starts or follows a drain or a resume; its work goes on after the answer. */
  Outcome drain(DrainOrder order, Principal who);

  /** Moves a task off a drained node, if another node can run it. */
  Outcome move(TaskId task, NodeId from, Principal who);
}
