package io.mycelium.testbed.fault;

import io.mycelium.testbed.FaultKind;
import io.mycelium.testbed.FleetPlan;
import io.mycelium.testbed.HostFleetExtension;
import io.mycelium.testbed.RandomFaults.Round;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The load and the checkers of {@link RandomFaultsEndToEnd}, with three faults on three hosts. */
@Tag("faults-short")
final class FewFaultsEndToEnd {
  @RegisterExtension
  static final HostFleetExtension FLEET = HostFleetExtension.of(FleetPlan.aFleet().withNodes(3));

  @Test
  void fleet_afterAKillAPartitionAndAnAbsentStore_passesAllCheckers() {
    new FaultRun(FLEET.fleet())
        .verify(
            List.of(
                new Round(List.of(FaultKind.PARTITION), List.of(0, 1, 2), Duration.ofSeconds(22)),
                new Round(List.of(FaultKind.STORE_AWAY), List.of(0, 1, 2), Duration.ofSeconds(3)),
                new Round(List.of(FaultKind.KILL_NODE), List.of(1, 0, 2), Duration.ofSeconds(3))));
  }
}
