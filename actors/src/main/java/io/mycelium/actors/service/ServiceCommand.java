package io.mycelium.actors.service;

import io.mycelium.actors.event.Cause;
import io.mycelium.actors.event.WireMessage;
import io.mycelium.actors.task.TaskReply;
import io.mycelium.api.Version;
import java.util.List;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityTypeKey;
import org.jspecify.annotations.Nullable;

/** The commands of a service's entity. Every command may be repeated. */
public sealed interface ServiceCommand extends WireMessage {
  /** The type of the entity; its id is the service's name. */
  EntityTypeKey<ServiceCommand> KEY = EntityTypeKey.create(ServiceCommand.class, "Service");

  /** Sets the rule. With {@code replace}, it replaces another, and ends a rollback. */
  record Add(ServiceRule rule, boolean replace, Cause cause, ActorRef<ServiceReply> replyTo)
      implements ServiceCommand {}

  /** Closes the port, stops all replicas, then forgets the rule. */
  record Remove(Cause cause, ActorRef<ServiceReply> replyTo) implements ServiceCommand {}

  /** Replaces all replicas; a repetition is known by the trace of its cause. */
  record Restart(Cause cause, ActorRef<ServiceReply> replyTo) implements ServiceCommand {}

  /** Asks what a rollback would return to: this version, or with null the last before this one. */
  record FindEarlier(@Nullable Version version, ActorRef<ServiceReply> replyTo)
      implements ServiceCommand {}

  /** Returns to a revision that {@link FindEarlier} has named. */
  record RollBack(Revision to, Cause cause, ActorRef<ServiceReply> replyTo)
      implements ServiceCommand {}

  /** Ends the rollback of the revisions that the rule asks for. */
  record Update(Cause cause, ActorRef<ServiceReply> replyTo) implements ServiceCommand {}

  /** Asks for the status. */
  record Describe(ActorRef<ServiceReply> replyTo) implements ServiceCommand {}

  /** Starts the entity, if it was lost with its node. */
  record Wake() implements ServiceCommand {}

  /** Stops the entity, not its replicas. */
  record Stop() implements ServiceCommand {}

  /** Sent by the entity to itself: time to compare the replicas with the rule. */
  record Tick() implements ServiceCommand {}

  /** Sent by the entity to itself: one of its tasks has answered. */
  record FromTask(TaskReply reply) implements ServiceCommand {}

  /** Sent by the entity to itself: these are the actors of the reachable members. */
  record Members(List<ActorRef<ServiceRouting>> actors) implements ServiceCommand {}

  /** A member's connections; it gets a table in reply only if its own is out of date. */
  record Report(MemberReport report, ActorRef<ServiceRouting> replyTo) implements ServiceCommand {}
}
