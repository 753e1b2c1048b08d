package io.mycelium.testbed.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mycelium.persistence.postgres.PostgresServer;
import io.mycelium.testbed.EventLog;
import io.mycelium.testbed.Fleet;
import io.mycelium.testbed.FleetPlan;
import io.mycelium.testbed.History;
import io.mycelium.testbed.Internals;
import io.mycelium.testbed.NodeApi;
import io.mycelium.testbed.TaskOrder;
import io.mycelium.testbed.Waiting;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A fleet under load, whose PostgreSQL crashes and fails over. */
@Tag("postgresql-fleets")
final class PostgresFaultsEndToEnd {
  private static final TaskOrder SAMPLE = TaskOrder.running("network-services", "monitor.sample");

  private final PostgresServer primary = new PostgresServer("").start();
  private final PostgresServer standby = primary.standby();

  @AfterEach
  void stop() {
    standby.close();
    primary.close();
  }

  private Fleet start(PostgresServer... standbys) {
    Path work = Internals.newFolder("postgres-");
    FleetPlan plan = FleetPlan.aFleet().withNodes(2).publishing("network-services", "10m");
    Internals.writeSettings(plan, work.resolve("fleet"));
    return Internals.startFleet(plan, work, work.resolve("fleet"), primary.newAddress(standbys));
  }

  @Test
  void crashAndPromotionOfASynchronousStandby_loseNoAcknowledgedTask() {
    primary.requireStandby();
    try (Fleet fleet = start(standby);
        SteadyLoad load =
            new SteadyLoad(task -> fleet.tasks().offer(fleet.nodes().getFirst(), task), SAMPLE)) {
      assertThat(fleet.verbs().run("doctor").output()).contains("on the disk of a standby too");
      load.awaitAcknowledged(10);
      primary.kill();
      load.awaitRefusal();
      primary.start();
      load.awaitAcknowledged(10);

      primary.kill();
      standby.promote();
      load.awaitAcknowledged(10);

      load.stop().forEach(fleet.tasks()::awaitSuccess);
      assertThat(fleet.verbs().done("audit", "verify")).contains("intact");
      try (EventLog log = fleet.openLog()) {
        assertThat(log.brokenChains()).isEmpty();
        assertThat(History.violations(log.events(""))).isEmpty();
      }
    }
  }

  @Test
  void readOnlyDatabase_ofAnIdleFleet_isAProblemUntilItTakesWrites() {
    try (Fleet fleet = start()) {
      NodeApi api = fleet.anyReady().api();
      for (boolean readOnly : List.of(true, false)) {
        var _ = primary.admin("ALTER SYSTEM SET default_transaction_read_only = " + readOnly);
        var _ = primary.admin("SELECT pg_reload_conf()");
        await()
            .atMost(Waiting.LIMIT)
            .until(() -> api.text("/v1/problems").contains("journal-down") == readOnly);
      }
      fleet.tasks().run(SAMPLE.withId("afterwards"));
    }
  }

  @Test
  void promotionOfAStandbyThatLags_holdsTheNodes_untilTheLossIsAccepted() {
    try (Fleet fleet = start(standby)) {
      fleet.tasks().run(SAMPLE.withId("kept"));
      String written = primary.admin("SELECT pg_current_wal_lsn()");
      await()
          .until(
              () ->
                  standby
                      .admin("SELECT pg_last_wal_replay_lsn() >= '%s'".formatted(written))
                      .equals("t"));
      standby.kill();
      fleet
          .nodes()
          .forEach(node -> fleet.tasks().run(SAMPLE.withId("lost-" + node.name()).on(node)));
      primary.kill();

      standby.start().promote();

      await()
          .atMost(Waiting.LIMIT)
          .untilAsserted(
              () ->
                  assertThat(fleet.verbs().run("status").output())
                      .contains(
                          "node-1 is held",
                          "node-2 is held",
                          "has lost event",
                          "journal accept-restore"));
      fleet.verbs().done("down");
      assertThat(fleet.verbs().refused("up", "--detach")).contains("has lost event");
      fleet.verbs().run("down");
      assertThat(fleet.verbs().done("journal", "accept-restore")).contains("journal end-hold");
      fleet.verbs().done("journal", "end-hold");
      fleet.verbs().done("up", "--detach");
      assertThat(fleet.verbs().done("get", "tasks")).contains("kept").doesNotContain("lost-");
      fleet
          .verbs()
          .done(
              "task",
              "submit",
              "--component",
              "network-services",
              "--operation",
              "monitor.sample",
              "--wait");
      assertThat(fleet.verbs().done("audit", "verify")).contains("intact");
    }
  }
}
