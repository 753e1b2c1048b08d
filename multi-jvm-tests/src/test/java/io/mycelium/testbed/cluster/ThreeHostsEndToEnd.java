package io.mycelium.testbed.cluster;

import io.mycelium.testbed.HostFleetExtension;
import io.mycelium.testbed.HostInternals;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The guide for several machines, on Cassandra. */
@Tag("hosts")
final class ThreeHostsEndToEnd extends ThreeHosts {
  @RegisterExtension
  static final HostFleetExtension FLEET =
      HostInternals.newHostFleetExtension(() -> HostInternals.bare(3));

  ThreeHostsEndToEnd() {
    super(FLEET.fleet());
  }
}
