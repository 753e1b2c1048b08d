package io.mycelium.cli.dashboard;

import io.mycelium.fleet.client.ApiClient;
import java.net.URI;

/** A server for the dashboard's pages on loopback. The module with the HTTP server provides it. */
public interface DashboardServer extends AutoCloseable {
  /** Found with {@code ServiceLoader}. */
  interface Provider {
    /** Starts a server that passes requests on to the fleet; port 0 takes a free one. */
    DashboardServer start(ApiClient fleet, int port);
  }

  /** The address that the server listens on. */
  URI address();

  /** A one-time code for a login. */
  String newCode();

  @Override
  void close();
}
