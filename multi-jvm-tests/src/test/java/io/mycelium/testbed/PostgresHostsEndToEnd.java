package io.mycelium.testbed;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The guide for several machines, on PostgreSQL, whose disk then fills up. */
@Tag("postgresql-hosts")
final class PostgresHostsEndToEnd extends ThreeHosts {
  @RegisterExtension
  static final HostFleetExtension FLEET =
      new HostFleetExtension(PostgresHostsEndToEnd::withPassword);

  PostgresHostsEndToEnd() {
    super(FLEET.fleet());
  }

  private static HostFleet withPassword() {
    HostFleet bare = HostFleet.bareOnPostgres(3);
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
      fleet.awaitStore();
      load.awaitAcknowledged(5);
      load.stop().forEach(tasks::awaitSuccess);
    }
    assertThat(fleet.verbs().done("audit", "verify")).contains("intact");
  }
}
