package io.mycelium.api;

import java.util.Optional;

/**
 * The addresses of the fleet's nodes, and TCP ports on which the component runs its own servers.
 */
public interface Endpoints {
  /** A host name or IP address, and a port. */
  record Address(String host, int port) {}

  /** The address that a node advertises to the others; empty for an unknown node. */
  Optional<String> host(NodeId node);

  /**
   * Reserves a port on this node and returns the address to bind. The same name gives the same port
   * after an update or a restart, so two versions that run side by side can't both bind it.
   *
   * @param name 1 to 64 characters of a-z, 0-9, dots and hyphens
   */
  Address reserve(String name);

  /**
   * Gives up the port of a name on this node, if it has one; close its server first. Needs API
   * 0.1.2.
   */
  default void release(String name) {
    throw new NotAvailableException(
        NotAvailableException.Facility.ENDPOINTS, "this context releases no ports");
  }

  /** The address to connect to; empty until this component has reserved the name on that node. */
  Optional<Address> find(NodeId node, String name);
}
