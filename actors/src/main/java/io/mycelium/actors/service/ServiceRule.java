package io.mycelium.actors.service;

import io.mycelium.actors.event.Added;
import io.mycelium.actors.resident.ResidentRule;
import java.time.Duration;
import java.util.List;
import java.util.Objects;

/**
 * A service's template, number of replicas and port.
 *
 * @param tasks the template of its replicas, and the nodes that may run them
 * @param port the port on which members accept its connections
 * @param drainTimeout how long a replica that has left the endpoints may keep its connections
 * @param hosts the names by which a reverse proxy routes to it
 */
public record ServiceRule(
    ResidentRule tasks,
    Scaling scaling,
    int port,
    Duration drainTimeout,
    @Added List<String> hosts) {
  private static final int MAX_PORT = 65_535;
  private static final Duration MAX_DRAIN_TIMEOUT = Duration.ofHours(24);

  /** Refuses values beyond the limits. */
  public ServiceRule {
    if (port < 1 || port > MAX_PORT) {
      throw new IllegalArgumentException(
          "port is %d; give 1 to %d, such as 8080".formatted(port, MAX_PORT));
    }
    if (drainTimeout.isNegative() || drainTimeout.compareTo(MAX_DRAIN_TIMEOUT) > 0) {
      throw new IllegalArgumentException(
          "drain-timeout is %d s; give 0s to 24h".formatted(drainTimeout.toSeconds()));
    }
    hosts = HostNames.checked(Objects.requireNonNullElse(hosts, List.of()));
  }

  /** A rule without host names. */
  public ServiceRule(ResidentRule tasks, Scaling scaling, int port, Duration drainTimeout) {
    this(tasks, scaling, port, drainTimeout, List.of());
  }

  /** The same with other host names. */
  public ServiceRule withHosts(List<String> others) {
    return new ServiceRule(tasks, scaling, port, drainTimeout, others);
  }
}
