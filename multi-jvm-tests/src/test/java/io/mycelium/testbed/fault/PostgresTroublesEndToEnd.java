package io.mycelium.testbed.fault;

import io.mycelium.testbed.HostFleetExtension;
import io.mycelium.testbed.HostInternals;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Faults on PostgreSQL, whose primary loses power and whose standby takes over. */
@Tag("postgresql-hosts")
final class PostgresTroublesEndToEnd extends Troubles {
  @RegisterExtension
  static final HostFleetExtension FLEET =
      HostInternals.newHostFleetExtension(() -> HostInternals.withStandby(PLAN));

  PostgresTroublesEndToEnd() {
    super(FLEET.fleet());
  }

  @Override
  Runnable loseDatabase() {
    var _ = fleet.store().powerOff();
    return () -> HostInternals.promoteStandby(fleet);
  }
}
