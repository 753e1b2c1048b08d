package io.mycelium.node.join;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.mycelium.cluster.IdentityFiles;
import io.mycelium.cluster.MutualTls;
import io.mycelium.cluster.NodeIdentity;
import io.mycelium.fleet.api.Json;
import io.mycelium.machine.identity.FleetDirectory;
import io.mycelium.machine.identity.FleetMember;
import io.mycelium.machine.join.Admission;
import io.mycelium.machine.join.JoinMessages;
import io.mycelium.machine.join.Roster;
import io.mycelium.machine.settings.NodeAddress;
import io.mycelium.machine.settings.TlsListener;
import io.mycelium.node.api.http.ApiRequest;
import io.mycelium.node.api.http.HttpApi;
import io.mycelium.node.api.http.HttpSettings;
import io.mycelium.node.api.http.Route;
import io.mycelium.node.api.http.Tokens;
import io.mycelium.persistence.SharedRecords;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** A node's API over TLS with the routes for joining, and without a cluster. */
final class AdmittingNode implements AutoCloseable {

  private final FleetDirectory fleet;
  private final HttpApi api;
  private final URI url;
  private final Admission admission;
  private final ServerSocket otherPorts;
  private volatile boolean ignoresRoles;

  /** Serves the only node of the directory, and lists it in the roster. */
  AdmittingNode(FleetDirectory fleet, SharedRecords store, Roster roster, InstantSource clock)
      throws IOException {
    this.fleet = fleet;
    String name = fleet.nodeNames().getFirst();
    NodeIdentity identity = fleet.identity(name);
    otherPorts = new ServerSocket(0, 500, InetAddress.getLoopbackAddress());
    int port = otherPorts.getLocalPort();
    admission =
        new Admission(
            fleet,
            new NodeAddress("localhost", "127.0.0.1", "127.0.0.1", 1, port, port),
            store,
            roster,
            clock);
    api =
        HttpApi.start(
            HttpSettings.loopback(0)
                .withTls(
                    new TlsListener(
                        "127.0.0.1",
                        "127.0.0.1",
                        0,
                        Set.of(),
                        new MutualTls(identity, _ -> true).context())),
            new Tokens(List::of),
            JoinRoutes.over(admission, _ -> false).stream().map(this::withOldJoin).toList());
    url = api.address();
    roster.register(
        new FleetMember(
            name,
            identity.nodeId(),
            url.toString(),
            name,
            IdentityFiles.hasAuthority(fleet.authority()),
            false,
            false,
            "127.0.0.1:" + port));
  }

  private Route withOldJoin(Route route) {
    if (!route.template().equals(JoinMessages.JOIN.name().path())) {
      return route;
    }
    return Route.responding(
        JoinMessages.JOIN,
        request -> {
          ObjectNode body = (ObjectNode) Json.readObject(request.body(), "the body");
          if (ignoresRoles) {
            body.remove("role");
          }
          byte[] bytes = Json.write(body).getBytes(StandardCharsets.UTF_8);
          return route
              .handler()
              .handle(new ApiRequest(Map.of(), Map.of(), bytes, false, request.who()));
        });
  }

  /** Drops the role of each request to join, so that it asks to be a member. */
  void ignoreRoles() {
    ignoresRoles = true;
  }

  FleetDirectory fleet() {
    return fleet;
  }

  URI url() {
    return url;
  }

  Admission admission() {
    return admission;
  }

  void closeClusterPort() throws IOException {
    otherPorts.close();
  }

  @Override
  public void close() throws IOException {
    api.close();
    otherPorts.close();
  }
}
