package io.mycelium.actors.node;

import io.mycelium.actors.event.WireMessage;

/** The replies of {@link NodeActor}. */
public sealed interface NodeReply extends WireMessage {
  /** The process acts under this incarnation until a newer one is assigned. */
  record Started(long incarnation, NodeKind kind, long term, boolean drained)
      implements NodeReply {}

  /** The change is persisted, or there was nothing to change. */
  record Accepted() implements NodeReply {}

  /** The request is refused; the reason is human-readable. */
  record Refused(String reason) implements NodeReply {}
}
