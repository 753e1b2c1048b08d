package io.mycelium.actors.instance;

import io.mycelium.actors.event.WireMessage;
import io.mycelium.runtime.lifecycle.Bundle;

/** The replies to {@link ComponentCommand.Preheat}. */
public sealed interface PreheatReply extends WireMessage {
  /** The bundle is on disk or being fetched. */
  record Accepted(Bundle.Phase phase) implements PreheatReply {}

  /** The bundle will not be fetched; the reason is human-readable. */
  record Refused(String reason, boolean retryable) implements PreheatReply {}
}
