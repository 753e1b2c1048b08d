package example.fleet;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mycelium.testbed.EventLog;
import io.mycelium.testbed.Fleet;
import io.mycelium.testbed.FleetExtension;
import io.mycelium.testbed.FleetNode;
import io.mycelium.testbed.FleetPlan;
import io.mycelium.testbed.LoggedEvent;
import io.mycelium.testbed.TaskOrder;
import io.mycelium.testbed.Tasks;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Four JVMs: three sclerotia and one rhizomorph. */
class PromotionIT {
  @RegisterExtension
  static final FleetExtension FLEET =
      FleetExtension.of(
          FleetPlan.aFleet()
              .withNodes(4)
              .publishing(Path.of("../renderer/target/bundle"))
              .publishing(Path.of("../titles/target/bundle")));

  private final Fleet fleet = FLEET.fleet();

  @Test
  void sclerotium_killedDuringATask_isReplacedAndTheTaskMoves() throws IOException {
    FleetNode spare = fleet.roles().rhizomorphs().getFirst();
    Path file = fleet.work().resolve("notes.md");
    TaskOrder order = TaskOrder.running("titles", "title").with(Map.of("file", file.toString()));
    String task = fleet.tasks().submit(order.withOption("not-on", spare.id()));

    FleetNode victim = fleet.nodeOfId(fleet.tasks().awaitProgress(task).path("node").asText());
    assertTrue(fleet.roles().sclerotia().contains(victim));
    victim.hold().kill();
    assertEquals(spare, fleet.roles().awaitSuccessor(victim));

    // The task can end only now. The move keeps it from reading a part of the file.
    Files.move(Files.writeString(fleet.work().resolve("draft.md"), "# Spores"), file);
    assertEquals("Spores", Tasks.result(fleet.tasks().awaitSuccess(task)).path("title").asText());

    try (EventLog log = fleet.openLog()) {
      log.await("fleet.node-lost", event -> event.text("node").equals(victim.id()));
      assertEquals(
          List.of("task.running", "task.attempt-lost", "task.running", "task.succeeded"),
          log.ofTask(task).stream()
              .map(LoggedEvent::type)
              .filter(type -> type.matches("task.(running|attempt-lost|succeeded)"))
              .toList());
      assertTrue(
          log.ofInstance(victim, "renderer").stream()
              .anyMatch(event -> event.type().equals("component.slot-activated")));
    }
  }
}
