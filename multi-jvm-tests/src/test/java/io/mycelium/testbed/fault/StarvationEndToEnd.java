package io.mycelium.testbed.fault;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mycelium.testbed.EventLog;
import io.mycelium.testbed.Fleet;
import io.mycelium.testbed.FleetException;
import io.mycelium.testbed.FleetExtension;
import io.mycelium.testbed.FleetNode;
import io.mycelium.testbed.FleetPlan;
import io.mycelium.testbed.LoggedEvent;
import io.mycelium.testbed.TaskOrder;
import io.mycelium.testbed.support.Ticks;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A burst of tasks, and the exit of a node, while other processes take most processor time. */
@Tag("overload")
final class StarvationEndToEnd {
  private static final int TASKS = 900;
  private static final int CLIENTS = 16;
  private static final Duration STARVED = Duration.ofMinutes(2);
  private static final Duration LIMIT = Duration.ofMinutes(6);

  /** Linux may share the processors by session, and the fleet is one. */
  private static final int SESSIONS = 5 * Runtime.getRuntime().availableProcessors();

  private static final int LOOPS_PER_SESSION = 4;

  @RegisterExtension
  static final FleetExtension FLEET = FleetExtension.of(FleetPlan.aFleet().withNodes(3));

  private final Fleet fleet = FLEET.fleet();
  private final Ticks ticks = Ticks.publish(fleet);
  private final List<Process> burners = new ArrayList<>();

  /** The loops end by themselves, also if this JVM is killed. */
  private void starve() throws IOException {
    String loop = "timeout %d sh -c 'while :; do :; done' & ".formatted(STARVED.toSeconds());
    for (int i = 0; i < SESSIONS; i++) {
      burners.add(
          new ProcessBuilder(
                  "setsid", "--wait", "sh", "-c", loop.repeat(LOOPS_PER_SESSION) + "wait")
              .start());
    }
  }

  @AfterEach
  void endBurners() {
    burners.stream().flatMap(Process::descendants).forEach(ProcessHandle::destroyForcibly);
  }

  private void submit(int number) {
    TaskOrder task = ticks.idle("task-" + number, Duration.ofSeconds(2));
    await()
        .atMost(LIMIT)
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofSeconds(1))
        .ignoreException(FleetException.class)
        .until(() -> fleet.tasks().offer(fleet.anyReady(), task).isDone());
  }

  private List<LoggedEvent> events(String type) {
    try (EventLog log = fleet.openLog()) {
      return log.events("Task|task-").stream().filter(event -> event.type().equals(type)).toList();
    }
  }

  @Test
  void burst_whileTheFleetIsStarved_succeeds_andTheFleetFormsAgain() throws Exception {
    fleet.nodes().forEach(node -> fleet.tasks().run(ticks.idle("" + node, Duration.ZERO).on(node)));

    starve();
    try (ExecutorService clients = Executors.newFixedThreadPool(CLIENTS)) {
      List<Future<?>> submitted =
          IntStream.range(0, TASKS)
              .<Future<?>>mapToObj(number -> clients.submit(() -> submit(number)))
              .toList();
      submitted.get(TASKS / 6).get();
      ProcessHandle.of(fleet.node("node-1").pid()).ifPresent(ProcessHandle::destroyForcibly);
      for (Future<?> each : submitted) {
        each.get();
      }
    }
    burners.forEach(burner -> burner.onExit().join());

    await()
        .atMost(LIMIT)
        .pollInterval(Duration.ofSeconds(5))
        .until(() -> events("task.succeeded").size() + events("task.failed").size() >= TASKS);
    assertThat(events("task.failed")).isEmpty();
    await()
        .atMost(LIMIT)
        .ignoreException(FleetException.class)
        .until(() -> fleet.up(fleet.anyReady()).size() == 3);
    Set<String> ran =
        events("task.running").stream()
            .map(StarvationEndToEnd::attempt)
            .collect(Collectors.toSet());
    List<LoggedEvent> lost = events("task.attempt-lost");
    System.out.println(
        "lost attempts: "
            + lost.stream()
                .collect(
                    Collectors.groupingBy(
                        event -> event.text("reason").replaceAll("[0-9a-f]*[0-9][0-9a-f]*", "N"),
                        Collectors.counting())));
    assertThat(lost)
        .allMatch(
            event -> ran.contains(attempt(event)) || event.fields().path("orderly").asBoolean());
    for (FleetNode node : fleet.nodes()) {
      assertThat(Files.readAllLines(node.directory().resolve("node.log")))
          .noneMatch(line -> line.matches(".*Stash (buffer )?is full.*"));
    }
  }

  private static String attempt(LoggedEvent event) {
    return event.entity() + "#" + event.number("attempt");
  }
}
