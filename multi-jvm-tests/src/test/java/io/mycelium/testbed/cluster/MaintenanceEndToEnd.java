package io.mycelium.testbed.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.testbed.EventLog;
import io.mycelium.testbed.Fleet;
import io.mycelium.testbed.FleetExtension;
import io.mycelium.testbed.FleetNode;
import io.mycelium.testbed.FleetPlan;
import io.mycelium.testbed.LoggedEvent;
import io.mycelium.testbed.NodeApi;
import io.mycelium.testbed.TaskOrder;
import io.mycelium.testbed.TestProcesses;
import io.mycelium.testbed.Waiting;
import io.mycelium.testbed.support.WrittenComponent;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Restarts, pauses, a full queue and a broken component, as a task sees them. */
@Tag("fleet")
final class MaintenanceEndToEnd {
  private static final Duration LEASE_TTL = Duration.ofSeconds(12);

  @RegisterExtension
  static final FleetExtension FLEET =
      FleetExtension.of(
          FleetPlan.aFleet()
              .withNodes(2)
              .withSetting("mycelium.instance.lease-ttl", LEASE_TTL.toSeconds() + "s")
              .withSetting("mycelium.tasks.max-waiting", "0")
              .publishing("network-services", "10m"));

  private final Fleet fleet = FLEET.fleet();

  private List<LoggedEvent> events(String task, String type) {
    try (EventLog log = fleet.openLog()) {
      return log.ofTask(task).stream().filter(event -> event.type().equals(type)).toList();
    }
  }

  private JsonNode runningAfter(String task, long attempt) {
    return fleet
        .tasks()
        .await(
            task,
            "running after attempt " + attempt,
            Waiting.LIMIT,
            facts ->
                facts.path("state").asText().equals("running")
                    && facts.path("attempt").asLong() > attempt);
  }

  @Test
  void signalAndRestartOfTheFleet_costNoAttempt() {
    String task = fleet.tasks().submit(TaskOrder.coordination("monitor.watch"));
    FleetNode first = fleet.nodeOfId(runningAfter(task, 0).path("node").asText());

    long pid = first.pid();
    TestProcesses.signal("TERM", pid);
    Waiting.awaitTrue("the end of " + first, Waiting.LIMIT, () -> ProcessHandle.of(pid).isEmpty());
    long attempt = runningAfter(task, 1).path("attempt").asLong();
    fleet.verbs().done("down");
    fleet.up();
    runningAfter(task, attempt);
    fleet.tasks().cancel(task);

    assertThat(events(task, "task.attempt-lost"))
        .hasSizeGreaterThanOrEqualTo(2)
        .allMatch(event -> event.fields().path("orderly").asBoolean());
    assertThat(events(task, "task.isolation-raised")).isEmpty();
  }

  @Test
  void pauseOfAllNodes_longerThanALease_losesNothing() {
    String task = fleet.tasks().submit(TaskOrder.coordination("monitor.watch"));
    runningAfter(task, 0);

    fleet.nodes().forEach(FleetNode::freeze);
    await().pollDelay(LEASE_TTL.plusSeconds(2)).atMost(Waiting.LIMIT).until(() -> true);
    fleet.nodes().forEach(FleetNode::thaw);

    await()
        .during(Duration.ofSeconds(9))
        .pollInterval(Duration.ofSeconds(1))
        .atMost(Duration.ofSeconds(20))
        .untilAsserted(() -> assertThat(events(task, "task.attempt-lost")).isEmpty());
    fleet.verbs().done("task", "cancel", task, "--wait");
  }

  @Test
  void task_forANamedNode_runsThereOrIsRefused() {
    NodeApi api = fleet.node("node-1").api();
    assertThat(api.post("/v1/tasks", sample("named", "node-2")).isDone()).isTrue();
    fleet.tasks().awaitSuccess("named");
    assertThat(events("named", "task.placed").getFirst().text("node"))
        .isEqualTo(fleet.node("node-2").id());

    NodeApi.Reply unknown = api.post("/v1/tasks", sample("unknown", "node-9"));
    assertThat(unknown.status()).isEqualTo(400);
    assertThat(unknown.message()).contains("node-9", "node-1, node-2");
    assertThat(api.post("/v1/tasks", sample("unknown", "f".repeat(64))).status()).isEqualTo(400);

    fleet.verbs().done("node", "drain", "node-2");
    // Until the drain is on the node's card, tasks are still placed there.
    NodeApi.Reply full =
        Waiting.awaitPresent(
            "a refusal",
            Waiting.LIMIT,
            () ->
                Optional.of(api.post("/v1/tasks", sample("queued-" + UUID.randomUUID(), "node-2")))
                    .filter(reply -> !reply.isDone()));
    assertThat(full.status()).isEqualTo(429);
    assertThat(full.message()).contains("0 waiting tasks (mycelium.tasks.max-waiting)");
  }

  private static Map<String, String> sample(String id, String node) {
    return Map.of(
        "id", id, "kind", "network-coordination", "operation", "monitor.sample", "node", node);
  }

  @Test
  void component_thatCannotStart_failsItsTasksWithTheReason_alsoOnRetry() {
    String source =
        """
        package demo;
        import io.mycelium.api.*;
        public final class Main implements Component {
          public void start(ComponentContext c) { throw new IllegalStateException("no database"); }
          public byte[] run(TaskContext t) { return new byte[0]; }
        }
        """;
    new WrittenComponent("broken", "1.0.0", source, "", "", "").publish(fleet);

    assertThat(
            fleet
                .verbs()
                .refused(
                    "task",
                    "submit",
                    "--id",
                    "b",
                    "--component",
                    "broken",
                    "--operation",
                    "x",
                    "--wait",
                    "--timeout",
                    "60"))
        .contains("broken can't be loaded", "no database");
    assertThat(fleet.verbs().refused("task", "retry", "b", "--wait", "--timeout", "60"))
        .contains("broken can't be loaded", "no database");
    assertThat(events("b", "task.failed"))
        .extracting(event -> event.number("attempt"))
        .containsExactly(2L, 4L);
  }
}
