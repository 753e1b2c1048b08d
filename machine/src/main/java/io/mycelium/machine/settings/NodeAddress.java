package io.mycelium.machine.settings;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import io.mycelium.fleet.operator.WardenException;
import io.mycelium.machine.identity.FleetDirectory;
import io.mycelium.machine.identity.Machine;
import java.nio.file.Path;
import java.util.List;

/**
 * Where a node listens, and how others reach it.
 *
 * @param host the advertised DNS name or IP address; empty for a node on loopback
 * @param ip the address that other nodes connect to
 * @param bind the address to listen on
 * @param apiPort the port of the API over TLS; like the others, 0 on loopback
 */
public record NodeAddress(
    String host, String ip, String bind, int apiPort, int clusterPort, int dataPort) {
  private static final int PORTS_PER_NODE = 3;
  private static final int MAX_PORT = 65_535;

  /** A node of a fleet on one machine, whose ports the system chooses. */
  public static NodeAddress loopback(String ip) {
    return new NodeAddress("", ip, ip, 0, 0, 0);
  }

  /** The address of a node of a fleet directory. It may query DNS. */
  public static NodeAddress of(FleetDirectory fleet, String name) {
    return Machine.of(fleet.root())
        .map(machine -> fleet.isWorker() ? ofWorker(machine) : machine)
        .map(machine -> of(machine, fleet.root(), fleet.nodeNames().indexOf(name)))
        .orElseGet(() -> loopback(fleet.identity(name).host()));
  }

  /** A worker listens nowhere, and must start without a route. */
  private static Machine ofWorker(Machine machine) {
    try {
      return machine.with(machine.resolve().getHostAddress(), null, null);
    } catch (WardenException noRoute) {
      return machine.with("127.0.0.1", null, null);
    }
  }

  /** The address of the machine's node with this index; each takes the next three ports. */
  public static NodeAddress of(Machine machine, Path root, int index) {
    String ip = machine.resolve().getHostAddress();
    int offset = index * PORTS_PER_NODE;
    try {
      Config settings = OperatorFile.read(root.resolve(FleetDirectory.OPERATOR_FILE));
      return new NodeAddress(
          machine.advertise().isEmpty() ? ip : machine.advertise(),
          ip,
          machine.bind().isEmpty() ? ip : machine.bind(),
          port(settings, "mycelium.api.port", offset),
          port(settings, "mycelium.cluster.port", offset),
          port(settings, "mycelium.data-plane.port", offset));
    } catch (ConfigException | IllegalArgumentException e) {
      throw new WardenException(String.valueOf(e.getMessage()), e);
    }
  }

  private static int port(Config settings, String key, int offset) {
    int port = settings.getInt(key);
    if (port < 1 || port > MAX_PORT - offset) {
      throw new IllegalArgumentException(
          "%s is %d; with an advertised address it must be 1 to %d"
              .formatted(key, port, MAX_PORT - offset));
    }
    return port + offset;
  }

  /** Whether the node may be one of several machines. */
  public boolean isAdvertised() {
    return !host.isEmpty();
  }

  /** The API's URL for other machines. */
  public String api() {
    return "https://%s:%d".formatted(bracketed(host), apiPort);
  }

  /** The address to which workers connect: the port of the data plane. */
  public String gateway() {
    return bracketed(host) + ":" + dataPort;
  }

  /** All ports that other machines connect to. */
  public List<Integer> ports() {
    return List.of(apiPort, clusterPort, dataPort);
  }

  /** A host as URLs and actor addresses write it. */
  public static String bracketed(String host) {
    return host.contains(":") ? "[" + host + "]" : host;
  }
}
