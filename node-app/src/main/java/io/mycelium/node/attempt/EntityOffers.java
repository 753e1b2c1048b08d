package io.mycelium.node.attempt;

import io.mycelium.actors.event.Entities;
import io.mycelium.actors.instance.AttemptOffer;
import io.mycelium.actors.task.TaskActor;
import io.mycelium.actors.task.TaskCommand;
import io.mycelium.actors.task.TaskReply;
import io.mycelium.api.NodeId;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorRef;

/** Brings the offers of a node to the entities of their tasks; runs on a member. */
public record EntityOffers(NodeId node, Entities entities) implements KeptAttempts.Tasks {
  /** How long an offer waits for its answer. */
  public static final Duration ANSWER_LIMIT = Duration.ofSeconds(5);

  @Override
  public CompletionStage<Boolean> offer(AttemptOffer offer) {
    return entities
        .ask(
            TaskActor.KEY,
            offer.task().value(),
            (ActorRef<TaskReply> replyTo) -> new TaskCommand.Offer(node, offer, replyTo),
            ANSWER_LIMIT)
        .thenApply(TaskReply.Accepted.class::isInstance);
  }
}
