package io.mycelium.actors.token;

import io.mycelium.actors.event.WireMessage;
import java.util.List;

/** The answer to {@link TokenCommand.Merge}. */
public sealed interface TokenReply extends WireMessage {
  /** The valid tokens. */
  record Current(List<TokenHash> tokens, long revision) implements TokenReply {}

  /** The sender's list is current. */
  record Unchanged() implements TokenReply {}
}
