package io.mycelium.actors.keyvalue;

import io.mycelium.actors.event.Cause;
import io.mycelium.actors.event.WireMessage;
import org.apache.pekko.actor.typed.ActorRef;

/** The commands of {@link KeyValueActor}. */
public sealed interface KeyValueCommand extends WireMessage {
  /** Asks for one key. */
  record Get(String key, ActorRef<KeyValueReply> replyTo) implements KeyValueCommand {}

  /**
   * Asks for a page of live keys under a prefix, in order.
   *
   * @param after the page starts after this key; empty for the first page
   */
  record Page(String prefix, String after, ActorRef<KeyValueReply> replyTo)
      implements KeyValueCommand {}

  /** Changes a key. */
  sealed interface Write extends KeyValueCommand {
    /** The key. */
    String key();

    /** The version that the key must have; 0 for a key that was never written. */
    long expectedVersion();

    /** The node and incarnation that write. */
    KeyValueWriter by();

    /** The cause that is recorded with the events. */
    Cause cause();

    /** The recipient of the result. */
    ActorRef<KeyValueReply> replyTo();
  }

  /** Gives the key a value. */
  record Put(
      String key,
      byte[] value,
      long expectedVersion,
      KeyValueWriter by,
      Cause cause,
      ActorRef<KeyValueReply> replyTo)
      implements Write {}

  /** Removes the key. */
  record Delete(
      String key,
      long expectedVersion,
      KeyValueWriter by,
      Cause cause,
      ActorRef<KeyValueReply> replyTo)
      implements Write {}

  /**
   * Subscribes to changes under a prefix; must be repeated before the watch expires.
   *
   * @param revision the revision up to which the watcher has all changes; 0 for none
   */
  record Watch(String prefix, long revision, ActorRef<KeyValuePush> watcher)
      implements KeyValueCommand {}

  /** Ends all watches of this watcher. */
  record Unwatch(ActorRef<KeyValuePush> watcher) implements KeyValueCommand {}

  /** Timer: drops expired watches. */
  record Sweep() implements KeyValueCommand {}

  /** Stops before the shard moves or the entity is passivated. */
  record Stop() implements KeyValueCommand {}
}
