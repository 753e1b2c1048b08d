package io.mycelium.actors.service;

import io.mycelium.actors.event.WireMessage;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityTypeKey;

/** The commands of a service's entity. Every command may be repeated. */
public sealed interface ServiceCommand extends WireMessage {
  /** The type of the entity; its id is the service's name. */
  EntityTypeKey<ServiceCommand> KEY = EntityTypeKey.create(ServiceCommand.class, "Service");

  /** A member's connections; it gets a table in reply only if its own is out of date. */
  record Report(MemberReport report, ActorRef<ServiceRouting> replyTo) implements ServiceCommand {}
}
