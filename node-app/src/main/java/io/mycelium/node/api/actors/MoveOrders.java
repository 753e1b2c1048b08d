package io.mycelium.node.api.actors;

import io.mycelium.actors.event.Cause;
import io.mycelium.actors.event.Entities;
import io.mycelium.actors.task.TaskActor;
import io.mycelium.actors.task.TaskCommand;
import io.mycelium.actors.task.TaskReply;
import io.mycelium.api.NodeId;
import io.mycelium.api.TaskId;
import io.mycelium.audit.views.TaskView;
import io.mycelium.fleet.api.Outcome;
import io.mycelium.fleet.api.Principal;
import io.mycelium.node.api.RemoteApi;
import io.mycelium.persistence.JournalReader;
import org.apache.pekko.actor.typed.ActorRef;

/** Tells tasks to leave a drained node. */
public final class MoveOrders implements RemoteApi.Mover {
  private final EntityClient asking;

  /** Orders of one node. */
  public MoveOrders(Entities entities, JournalReader journal) {
    this.asking = new EntityClient(entities, journal);
  }

  @Override
  public Outcome move(TaskId task, NodeId from, Principal who) {
    Cause cause = Cause.of(who.name(), "move");
    TaskReply reply =
        asking.order(
            TaskActor.KEY,
            task.value(),
            (ActorRef<TaskReply> replyTo) -> new TaskCommand.Move(from, cause, replyTo));
    return reply instanceof TaskReply.Description description
        ? new Outcome.Done(TaskView.of(description, ""))
        : new Outcome.Refused(Outcome.Reason.NOT_FOUND, "there is no task '%s'".formatted(task));
  }
}
