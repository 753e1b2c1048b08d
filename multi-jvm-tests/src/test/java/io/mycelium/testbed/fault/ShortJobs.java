package io.mycelium.testbed.fault;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.testbed.EventLog;
import io.mycelium.testbed.HostFleet;
import io.mycelium.testbed.HostInternals;
import io.mycelium.testbed.Internals;
import io.mycelium.testbed.Waiting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/** Jobs of short programs, each of which copies its input file and prints its process id. */
final class ShortJobs {
  private static final String COMPONENT = "short";
  private static final int ITEMS = 150;

  /** So many open items form groups also where a busy machine ends too few in a second. */
  private static final int PARALLEL = 64;

  /** The id of the first program in a sandbox. */
  private static final int FIRST_PROCESS = 2;

  /** Longer than a node refuses a release after a failed load. */
  private static final Duration LIMIT = Duration.ofMinutes(7);

  private static final String PROGRAM =
      """
      component: short
      memory: 16 MiB
      operations:
        copy:
          command: [sh, -c, 'cat "$MYCELIUM_INPUTS"/* >"$MYCELIUM_OUTPUTS/copy"; echo $$']
      """;

  private final HostFleet fleet;
  private final Path folder;
  private final String prefix;
  private final List<String> jobs = new ArrayList<>();

  /** The names of the jobs begin with the prefix. */
  ShortJobs(HostFleet fleet, Path folder, String prefix) {
    this.fleet = fleet;
    this.folder = folder;
    this.prefix = prefix;
  }

  static void install(HostFleet fleet) throws IOException {
    Path program = Files.createDirectories(fleet.work().resolve(COMPONENT));
    Files.writeString(program.resolve("component.yaml"), PROGRAM);
    fleet.nodes().getFirst().verbs().done("publish", program.toString());
    HostInternals.awaitRelease(fleet, COMPONENT);
  }

  /** Submits a job, and returns once its first items have ended. */
  void start() throws IOException {
    String job = prefix + (jobs.size() + 1);
    Path inputs = Files.createDirectories(folder.resolve(job));
    for (int item = 1; item <= ITEMS; item++) {
      Files.writeString(inputs.resolve("" + item), job + " " + item);
    }
    String options = "--job=%s --parallel=%d --retries=7 --detach".formatted(job, PARALLEL);
    List<String> run = new ArrayList<>(List.of("run", COMPONENT, "copy", "--each", inputs + "/*"));
    run.addAll(List.of(options.split(" ")));
    fleet.verbs().done(run.toArray(String[]::new));
    jobs.add(job);
    await(job, facts -> facts.path("succeeded").asInt() > 0 || !Internals.isOpen(facts));
  }

  /** Fails unless each item has succeeded with its own file, and some have shared a sandbox. */
  Map<String, Number> judge() throws IOException {
    int shared = 0;
    for (String job : jobs) {
      await(job, facts -> !Internals.isOpen(facts));
      Path outputs = folder.resolve(job + "-outputs");
      fleet.verbs().done("job", "output", job, "--output-dir", outputs.toString());
      for (int item = 1; item <= ITEMS; item++) {
        assertThat(outputs.resolve(item + "/copy")).hasContent(job + " " + item);
        String process = Files.readString(outputs.resolve(item + "/stdout")).strip();
        shared += Integer.parseInt(process) > FIRST_PROCESS ? 1 : 0;
      }
    }
    assertThat(shared).as("items in the sandbox of an earlier one").isPositive();
    try (EventLog log = fleet.openLog()) {
      long lost =
          log.events("Task|job." + prefix).stream()
              .filter(event -> event.type().equals("task.attempt-lost"))
              .count();
      return Map.of(
          "short items", jobs.size() * ITEMS,
          "short items in a kept sandbox", shared,
          "short items' lost attempts", lost);
    }
  }

  private void await(String job, Predicate<JsonNode> state) {
    Waiting.awaitTrue(
        "the items of job " + job,
        LIMIT,
        () -> state.test(fleet.anyReady().api().get("/v1/jobs/" + job).body().path("facts")));
  }
}
