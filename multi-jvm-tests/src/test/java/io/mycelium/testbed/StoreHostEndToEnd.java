package io.mycelium.testbed;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The Cassandra of the hosts, without a fleet. */
@Tag("hosts")
final class StoreHostEndToEnd {
  @Test
  void store_whenIsolated_isAwayForHostsButNotForTheEventLog() {
    HostFleet fleet = HostFleet.bare(1);
    try (fleet) {
      String[] init = {"journal", "init", "cassandra://store/fleet"};
      fleet.verbs().done(init);

      try (Fault _ = fleet.store().isolate();
          EventLog log = fleet.openLog()) {
        assertThat(fleet.verbs().refused(init)).contains("no Cassandra answers at store:9042");
        assertThat(log.events("")).isEmpty();
      }

      fleet.verbs().done(init);
    }
    fleet.delete();
  }
}
