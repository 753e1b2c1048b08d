package io.mycelium.actors.service;

import io.mycelium.actors.event.Added;
import io.mycelium.actors.event.WireMessage;
import io.mycelium.api.NodeId;
import io.mycelium.api.TaskId;
import io.mycelium.api.Version;
import java.util.List;
import java.util.Objects;
import org.apache.pekko.actor.typed.receptionist.ServiceKey;

/** The messages from services to the actor that accepts their connections on each member. */
public sealed interface ServiceRouting extends WireMessage {
  /** Every member registers its actor under this key. */
  ServiceKey<ServiceRouting> KEY = ServiceKey.create(ServiceRouting.class, "service-routing");

  /**
   * The endpoints for new connections. The member answers each table, also a repeated one, with a
   * {@link ServiceCommand.Report}.
   *
   * @param serial grows with each change, also across a removal; a member ignores a lower one
   * @param port 0 if the service is removed or being removed, so that the member stops listening
   * @param endpoints the healthy replicas
   * @param hosts the host names of the service
   */
  record Table(
      String service, long serial, int port, List<Endpoint> endpoints, @Added List<String> hosts)
      implements ServiceRouting {
    /** Copies the lists. */
    public Table {
      endpoints = List.copyOf(endpoints);
      hosts = List.copyOf(Objects.requireNonNullElse(hosts, List.of()));
    }

    /** A table without host names. */
    public Table(String service, long serial, int port, List<Endpoint> endpoints) {
      this(service, serial, port, endpoints, List.of());
    }
  }

  /** A healthy replica, which listens on this port of its node's 127.0.0.1. */
  record Endpoint(TaskId task, NodeId node, String zone, int port, Version version) {}
}
