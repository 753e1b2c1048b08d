package io.mycelium.testbed.fault;

import io.mycelium.testbed.HostFleetExtension;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Faults on Cassandra, which is cut off for a while. */
@Tag("hosts")
final class TroublesEndToEnd extends Troubles {
  @RegisterExtension static final HostFleetExtension FLEET = HostFleetExtension.of(PLAN);

  TroublesEndToEnd() {
    super(FLEET.fleet());
  }

  @Override
  Runnable loseDatabase() {
    return fleet.store().isolate()::undo;
  }
}
