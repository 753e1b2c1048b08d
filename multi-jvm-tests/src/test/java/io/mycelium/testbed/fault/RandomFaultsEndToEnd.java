package io.mycelium.testbed.fault;

import io.mycelium.testbed.FleetPlan;
import io.mycelium.testbed.HostFleetExtension;
import io.mycelium.testbed.HostInternals;
import io.mycelium.testbed.RandomFaults;
import java.security.SecureRandom;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Random faults under load, on five hosts with Cassandra. */
@Tag("faults")
final class RandomFaultsEndToEnd {
  private static final int HOSTS = 5;

  @RegisterExtension
  static final HostFleetExtension FLEET =
      HostFleetExtension.of(FleetPlan.aFleet().withNodes(HOSTS));

  @Test
  @Timeout(value = 1, unit = TimeUnit.DAYS) // The count is open, and every wait has its own limit.
  void fleet_underRandomFaults_passesAllCheckers() {
    long seed = Long.getLong("faults.seed", new SecureRandom().nextLong());
    int count = Integer.getInteger("faults.count", 2 * HostInternals.FOR_ANY_FLEET.size());
    String again =
        "-Dfaults.seed=%d -Dfaults.count=%d; logs in %s"
            .formatted(seed, count, FLEET.fleet().work());
    System.out.println(again);
    try {
      new FaultRun(FLEET.fleet()).verify(RandomFaults.plan(seed, count, HOSTS));
    } catch (RuntimeException | AssertionError e) {
      throw new AssertionError("failed with " + again, e);
    }
  }
}
