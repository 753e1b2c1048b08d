package io.mycelium.testbed.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.testbed.Fault;
import io.mycelium.testbed.HostFleet;
import io.mycelium.testbed.HostFleetExtension;
import io.mycelium.testbed.HostInternals;
import io.mycelium.testbed.support.ClusterPage;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The guide for several machines, on PostgreSQL, whose disk then fills up. */
@Tag("postgresql-hosts")
final class PostgresHostsEndToEnd extends ThreeHosts {
  @RegisterExtension
  static final HostFleetExtension FLEET =
      HostInternals.newHostFleetExtension(PostgresHostsEndToEnd::withPassword);

  PostgresHostsEndToEnd() {
    super(FLEET.fleet());
  }

  private static HostFleet withPassword() {
    HostFleet bare = HostInternals.bareOnPostgres(3);
    var _ =
        new ClusterPage(bare)
            .host("host-1")
            .done("sh", "-c", "umask 077; echo 'store:*:fleet:fleet:fleet' >.pgpass");
    return bare;
  }

  @Test
  @Order(4)
  void store_whoseDiskFillsUp_losesNoAcknowledgedTask() {
    try (SteadyLoad load =
        new SteadyLoad(task -> tasks.offer(fleet.nodes().getLast(), task), SAMPLE)) {
      load.awaitAcknowledged(5);
      try (Fault _ = fleet.store().fillDisk()) {
        load.awaitRefusal();
      }
      HostInternals.awaitStore(fleet);
      load.awaitAcknowledged(5);
      load.stop().forEach(tasks::awaitSuccess);
    }
    assertThat(fleet.verbs().done("audit", "verify")).contains("intact");
  }
}
