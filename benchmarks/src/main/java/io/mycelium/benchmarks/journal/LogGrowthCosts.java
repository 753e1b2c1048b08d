package io.mycelium.benchmarks.journal;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.benchmarks.fixture.GeneratedFleet;
import io.mycelium.benchmarks.measure.Row;
import io.mycelium.benchmarks.measure.Samples;
import io.mycelium.cli.startup.RunFailedException;
import io.mycelium.cli.startup.TemporaryFleet;
import io.mycelium.distribution.Deadline;
import io.mycelium.fleet.client.ApiClient;
import io.mycelium.fleet.routes.AuditApi;
import io.mycelium.machine.identity.FleetDirectory;
import io.mycelium.machine.journal.FleetStore;
import io.mycelium.machine.settings.NodeFolders;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import picocli.CommandLine;

/** The start of a node and its first queries, on a generated log and on one ten times as long. */
final class LogGrowthCosts {
  private static final int NODES = 9;
  private static final int EVENTS_OF_TASK = 6;
  private static final Duration SAVE_LIMIT = Duration.ofMinutes(20);

  private LogGrowthCosts() {}

  static List<Row> rows(
      String bench, Supplier<CommandLine> program, int events, int rounds, PrintWriter progress)
      throws IOException, InterruptedException {
    Map<String, List<Double>> few = measure(program, events / 10, rounds, progress);
    List<Row> rows = new ArrayList<>();
    measure(program, events, rounds, progress)
        .forEach(
            (what, many) ->
                rows.add(
                    Row.limitedRatio(
                        bench,
                        "%s, %d events by %d".formatted(what, events, events / 10),
                        new Row.Compared(
                            "ms",
                            Samples.of(many).median(),
                            Samples.of(Objects.requireNonNull(few.get(what))).median()),
                        2)));
    return rows;
  }

  /** The milliseconds of each step, with a new start of the node for each round. */
  private static Map<String, List<Double>> measure(
      Supplier<CommandLine> program, int events, int rounds, PrintWriter progress)
      throws IOException, InterruptedException {
    int tasks = events / EVENTS_OF_TASK;
    Map<String, List<Double>> times = new LinkedHashMap<>();
    try (TemporaryFleet fleet = new TemporaryFleet(program)) {
      fleet.endNode();
      try (FleetStore store = FleetStore.open(fleet.data())) {
        GeneratedFleet.write(store, NODES, tasks, progress);
      }
      var _ = fleet.startNode();
      progress.printf("the node reads the log and saves its views%n").flush();
      awaitSaved(fleet);
      for (int round = 0; round < rounds; round++) {
        fleet.endNode();
        long begun = System.nanoTime();
        var _ = fleet.startNode();
        var _ = lap(times, "start, up to ready", begun);
        ApiClient api = TaskListCosts.client(fleet);
        var _ = api.json(AuditApi.SIGN_CHECKPOINT.at());
        begun = lap(times, "start, up to a signed checkpoint", begun);
        require(api.get("/v1/tasks?order=newest&limit=50").path("items").size() == 50, "list");
        var _ = api.get("/v1/task-counts");
        begun = lap(times, "first list of tasks, with its counts", begun);
        JsonNode timeline;
        do {
          timeline = api.get("/v1/audit/timeline?limit=20");
        } while (timeline.has("indexed-events"));
        require(timeline.at("/tasks/items").size() == 20, "timeline");
        begun = lap(times, "first answer of the time slider", begun);
        require(api.get("/v1/audit/at?time=now").path("instances").size() >= NODES, "past fleet");
        begun = lap(times, "audit at now", begun);
        AuditApi.Explanation why = api.send(AuditApi.EXPLAIN_TASK.at("job-" + (tasks - 1)));
        require(!why.items().isEmpty(), "explanation");
        var _ = lap(times, "audit why of the last task", begun);
      }
    }
    return times;
  }

  /** The index of the time slider is the last view that a node saves. */
  private static void awaitSaved(TemporaryFleet fleet) throws InterruptedException {
    Path node = FleetDirectory.open(fleet.data()).orElseThrow().node(TemporaryFleet.NODE);
    Path file = new NodeFolders(node).timeline();
    Deadline deadline = Deadline.after(SAVE_LIMIT);
    while (Files.notExists(file)) {
      if (deadline.isOver()) {
        throw new RunFailedException("%s was not saved within %s".formatted(file, SAVE_LIMIT));
      }
      Deadline.pause(Duration.ofSeconds(1));
    }
  }

  private static long lap(Map<String, List<Double>> times, String what, long begun) {
    long now = System.nanoTime();
    times.computeIfAbsent(what, _ -> new ArrayList<>()).add((now - begun) / 1e6);
    return now;
  }

  private static void require(boolean holds, String answer) {
    if (!holds) {
      throw new RunFailedException("the %s lacks the generated events".formatted(answer));
    }
  }
}
