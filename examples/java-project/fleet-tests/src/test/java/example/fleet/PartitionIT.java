package example.fleet;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.testbed.EventLog;
import io.mycelium.testbed.Fault;
import io.mycelium.testbed.FleetPlan;
import io.mycelium.testbed.Host;
import io.mycelium.testbed.HostFleet;
import io.mycelium.testbed.HostFleetExtension;
import io.mycelium.testbed.HostNode;
import io.mycelium.testbed.TaskOrder;
import io.mycelium.testbed.Tasks;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Three hosts in network namespaces, which need root. */
class PartitionIT {
  @RegisterExtension
  static final HostFleetExtension FLEET =
      HostFleetExtension.onPostgres(
          FleetPlan.aFleet()
              .publishing(Path.of("../renderer/target/bundle"))
              .publishing(Path.of("../titles/target/bundle")));

  private final HostFleet fleet = FLEET.fleet();

  @Test
  void task_whoseHostIsCutOff_succeedsOnAnother() throws IOException {
    Path file = fleet.work().resolve("notes.md");
    TaskOrder order = TaskOrder.running("titles", "title").with(Map.of("file", file.toString()));
    String task = fleet.tasks().submit(order);
    HostNode victim = fleet.nodeOfId(fleet.tasks().awaitProgress(task).path("node").asText());
    assertEquals(3, fleet.roles().sclerotia().size());
    List<Host> rest =
        fleet.network().hosts().stream().filter(host -> !host.equals(victim.host())).toList();

    try (EventLog log = fleet.openLog();
        Fault _ = fleet.network().partition(List.of(victim.host()), rest)) {
      log.await("fleet.node-lost", event -> event.text("node").equals(victim.id()));
      Files.move(Files.writeString(fleet.work().resolve("draft.md"), "# Spores"), file);

      JsonNode ended = fleet.tasks().awaitSuccess(task);
      assertNotEquals(victim.id(), ended.path("node").asText());
      assertEquals("Spores", Tasks.result(ended).path("title").asText());
    }
  }
}
