package io.mycelium.machine.settings;

import com.typesafe.config.Config;

/** The range of ports that components can reserve, read from {@code mycelium.endpoints}. */
public record EndpointSettings(int firstPort, int lastPort) {
  public EndpointSettings {
    if (firstPort < 1 || lastPort < firstPort || lastPort > 65_535) {
      throw new IllegalArgumentException(
          "mycelium.endpoints has the ports %d to %d, they must be a range within 1 to 65535"
              .formatted(firstPort, lastPort));
    }
  }

  public static EndpointSettings from(Config config) {
    return new EndpointSettings(
        config.getInt("mycelium.endpoints.first-port"),
        config.getInt("mycelium.endpoints.last-port"));
  }

  /** Whether the port is in the range. */
  public boolean contains(int port) {
    return port >= firstPort && port <= lastPort;
  }
}
