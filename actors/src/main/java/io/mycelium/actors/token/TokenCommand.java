package io.mycelium.actors.token;

import io.mycelium.actors.event.Cause;
import io.mycelium.actors.event.WireMessage;
import java.util.List;
import org.apache.pekko.actor.typed.ActorRef;

/** The commands of {@link TokenActor}. */
public sealed interface TokenCommand extends WireMessage {
  /**
   * Adds tokens and revokes hashes; may be repeated.
   *
   * @param revision the revision of the sender's list; -1 for none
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
