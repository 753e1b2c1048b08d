package io.mycelium.actors.release;

import io.mycelium.actors.event.WireMessage;
import io.mycelium.api.ComponentId;

/** The replies of {@link ReleaseActor}. */
public sealed interface ReleaseReply extends WireMessage {

  /** The entity's state after the command. */
  record Description(ComponentId component, ReleaseState state) implements ReleaseReply {}

  /** The request is refused and nothing has changed; the reason is human-readable. */
  record Refused(ComponentId component, String reason) implements ReleaseReply {}
}
