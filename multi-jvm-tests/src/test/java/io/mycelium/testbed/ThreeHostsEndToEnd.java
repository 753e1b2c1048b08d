package io.mycelium.testbed;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The guide for several machines, on Cassandra. */
@Tag("hosts")
final class ThreeHostsEndToEnd extends ThreeHosts {
  @RegisterExtension
  static final HostFleetExtension FLEET = new HostFleetExtension(() -> HostFleet.bare(3));

  ThreeHostsEndToEnd() {
    super(FLEET.fleet());
  }
}
