package io.mycelium.actors.step;

import io.mycelium.actors.event.Cause;
import io.mycelium.actors.event.WireMessage;
import org.apache.pekko.actor.typed.ActorRef;

/** The commands of {@link StepLogActor}. */
public sealed interface StepLogCommand extends WireMessage {
  /** Stores an event; a repetition changes nothing for readers. */
  record Append(StepsRecorded event, Cause cause, ActorRef<StepLogActor.Stored> replyTo)
      implements StepLogCommand {}

  /** Sent by the entity to itself: time to passivate, unless it was used since the last one. */
  record Tick() implements StepLogCommand {}

  /** Stops the entity. */
  record Stop() implements StepLogCommand {}
}
