package io.mycelium.testbed.fault;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.testbed.FleetPlan;
import io.mycelium.testbed.HostFleet;
import io.mycelium.testbed.HostInternals;
import io.mycelium.testbed.Internals;
import io.mycelium.testbed.consensus.RaftCounters;
import io.mycelium.testbed.support.Ticks;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Random faults of every kind in parts, on one fleet whose disks last. Each invocation goes on
 * after the last part that has passed; the one after a complete run begins anew. The part that
 * completes half of the faults ends by moving the journal from Cassandra to PostgreSQL.
 */
@Tag("soak")
final class SoakEndToEnd {
  private static final int HOSTS = 3;
  private static final FleetPlan PLAN =
      new FleetPlan(HOSTS, Map.of(), Map.of(RaftCounters.COMPONENT, "1h"));

  private final int total = Integer.getInteger("soak.faults", 200);
  private final int perPart = Integer.getInteger("soak.part", 40);
  private final int maxParts = Integer.getInteger("soak.parts", Integer.MAX_VALUE);
  private final int maxSeconds = Integer.getInteger("soak.seconds", Integer.MAX_VALUE);
  private final SoakFolder folder =
      new SoakFolder(
          Path.of(System.getProperty("soak.folder", Internals.home() + "/build/soak"))
              .toAbsolutePath());

  @Test
  @Timeout(value = 1, unit = TimeUnit.DAYS) // The count is open, and every wait has its own limit.
  void fleet_underAllFaultsAndLoads_losesNothing_andEndsWhereItBegan() throws IOException {
    assertThat(perPart).as("soak.part").isPositive();
    if (folder.progress().filter(progress -> progress.faults() < total).isEmpty()) {
      found();
    }
    SoakProgress progress = folder.progress().orElseThrow();
    for (int parts = 0; parts < maxParts && progress.faults() < total; parts++) {
      Instant lastRound = InstantSource.system().instant().plusSeconds(maxSeconds);
      try (HostFleet fleet = HostFleet.lasting(PLAN, folder.restore())) {
        progress =
            new SoakPart(fleet, progress)
                .run(Math.min(perPart, total - progress.faults()), lastRound);
        if (2 * progress.faults() >= total && !HostInternals.isOnPostgres(fleet)) {
          System.out.println("the journal moves to PostgreSQL");
          HostInternals.moveToPostgres(fleet);
        }
      }
      folder.keep(progress);
      System.out.printf("%d of %d faults have passed%n", progress.faults(), total);
    }
  }

  private void found() throws IOException {
    try (HostFleet fleet = HostFleet.lasting(PLAN, folder.clear())) {
      var _ = Ticks.publish(fleet);
      RaftCounters.install(fleet);
      ImagePipeline.install(fleet);
      LongPrograms.install(fleet);
      ShortJobs.install(fleet);
      UnsignedCommands.install(fleet);
      WebService.install(fleet);
      new WebService(fleet).awaitWhole();
    }
    folder.keep(SoakProgress.of(Long.getLong("faults.seed", new SecureRandom().nextLong())));
  }
}
