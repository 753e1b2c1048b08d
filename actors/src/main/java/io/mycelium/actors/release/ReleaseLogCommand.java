package io.mycelium.actors.release;

import io.mycelium.actors.event.Cause;
import io.mycelium.actors.event.WireMessage;
import org.apache.pekko.actor.typed.ActorRef;

/** The commands of {@link ReleaseLogActor}. */
public sealed interface ReleaseLogCommand extends WireMessage {

  /**
   * Appends a signed statement; repeating the same bytes returns the same index.
   *
   * @param statement a COSE_Sign message; must not be modified
   */
  record Append(byte[] statement, Cause cause, ActorRef<ReleaseLogReply> replyTo)
      implements ReleaseLogCommand {}

  /**
   * Asks for statements in order.
   *
   * @param fromIndex the index of the first statement, starting at 1
   * @param max the most statements to return; the reply's own limits may allow fewer
   */
  record Read(long fromIndex, int max, ActorRef<ReleaseLogReply> replyTo)
      implements ReleaseLogCommand {}

  /** Asks for a page of outlines; only once the log has a summary. */
  record ReadOutlines(long fromIndex, ActorRef<ReleaseLogReply> replyTo)
      implements ReleaseLogCommand {}

  /** Asks for the head of the log. */
  record Head(ActorRef<ReleaseLogReply> replyTo) implements ReleaseLogCommand {}

  /** Stops the entity before its shard moves. */
  record Stop() implements ReleaseLogCommand {}
}
