package io.mycelium.actors.job;

import io.mycelium.actors.event.Cause;
import io.mycelium.actors.event.WireMessage;
import org.apache.pekko.actor.typed.ActorRef;

/** The commands of {@link ItemPageActor}. */
public sealed interface ItemPageCommand extends WireMessage {
  /**
   * Stores the page, unless it is stored.
   *
   * @param again whether to store it anyway, so that it outlasts the removal of its sealed event
   */
  record Store(ItemPage page, boolean again, Cause cause, ActorRef<JobReply> replyTo)
      implements ItemPageCommand {}

  /** Stops the entity. */
  record Stop() implements ItemPageCommand {}
}
