package io.mycelium.actors.token;

import io.mycelium.actors.event.Cause;
import io.mycelium.actors.event.WireMessage;
import java.util.List;
import org.apache.pekko.actor.typed.ActorRef;

/** What {@link TokenActor} understands. */
public sealed interface TokenCommand extends WireMessage {
  /**
   * Adds tokens and revokes hashes; may be repeated.
   *
   * @param revision that of the list which the sender has; -1 for none
   */
  record Merge(
      List<TokenHash> tokens,
      List<String> revoked,
      long revision,
      Cause cause,
      ActorRef<TokenReply> replyTo)
      implements TokenCommand {}

  /** Stops before the shard moves. */
  record Stop() implements TokenCommand {}
}
