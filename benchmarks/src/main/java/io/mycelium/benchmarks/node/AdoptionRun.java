package io.mycelium.benchmarks.node;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.mycelium.benchmarks.fixture.HttpLoad;
import io.mycelium.benchmarks.measure.Row;
import io.mycelium.benchmarks.measure.Samples;
import io.mycelium.fleet.api.Json;
import io.mycelium.testbed.Fault;
import io.mycelium.testbed.HostFleet;
import io.mycelium.testbed.HostNode;
import io.mycelium.testbed.TaskOrder;
import io.mycelium.testbed.Waiting;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.function.Supplier;

/**
 * The part of {@link HealBench} that measures how much work a program repeats after a fault, and
 * how soon it runs again. One program counts on the only member, and one on a worker.
 */
final class AdoptionRun {
  private static final String BENCH = "heal";
  private static final String DATA = ".mycelium/fleet";
  private static final double MAX_RESUME_SECONDS = 2;

  /** Longer than a lease. */
  private static final Duration CUT_OFF = Duration.ofSeconds(20);

  private static final String COUNTER =
      """
      component: counter
      memory: 32 MiB
      operations:
        count:
          command: [sh, -c, 'i=0; while sleep 0.05; do echo $((i += 1)) >>"$MYCELIUM_STATE/counts"; done']
      """;

  private final HostFleet fleet;
  private final HostNode member;
  private final HostNode worker;
  private final PrintWriter progress;
  private final List<Row> rows = new ArrayList<>();
  private final int rounds;

  AdoptionRun(HostFleet fleet, int rounds, PrintWriter progress) {
    this.fleet = fleet;
    this.member = fleet.nodes().getFirst();
    this.worker = fleet.addWorker();
    this.rounds = rounds;
    this.progress = progress;
  }

  /** Injects each fault in each round, but the member's long outage only once. */
  List<Row> measure(Duration outage) throws IOException {
    Path folder = Files.createDirectory(fleet.work().resolve("counter"));
    Files.writeString(folder.resolve("component.yaml"), COUNTER);
    member.verbs().done("publish", folder.toString());
    for (HostNode node : List.of(member, worker)) {
      fleet.tasks().submit(TaskOrder.running("counter", "count").on(node));
      awaitCounts(node, 20);
    }
    // A warden that replaces a killed one runs in the foreground, where it refuses a restart.
    inject("member restarted", rounds, member, this::restartMember);
    for (HostNode node : List.of(worker, member)) {
      String role = node.equals(worker) ? "worker" : "member";
      inject(role + "'s JVM killed", rounds, node, node::kill);
      killWarden(role + "'s warden killed", node);
      inject(role + "'s warden and JVM killed", rounds, node, () -> killBoth(node).undo());
    }
    inject("worker cut off", rounds, worker, () -> hold(worker.host()::isolate, CUT_OFF));
    inject("member down", 1, worker, () -> hold(() -> killBoth(member), outage));
    return rows;
  }

  /** The JVM stays, so there is no time to measure. */
  private void killWarden(String name, HostNode node) {
    int repeatedBefore = repeated();
    for (int round = 1; round <= rounds; round++) {
      progress.printf("round %d of %d: %s%n", round, rounds, name).flush();
      JsonNode killed = state(node).path("process");
      node.killWarden().undo();
      Waiting.awaitTrue(
          "the next warden of " + node.host(),
          Waiting.LIMIT,
          () -> !state(node).path("process").equals(killed) && readyJvm(node) != 0);
      awaitCounts(member, 20);
      awaitCounts(worker, 20);
    }
    addRepeated(name, repeatedBefore);
  }

  private void addRepeated(String name, int before) {
    rows.add(Row.limited(BENCH, name + ": work repeated", "counts", repeated() - before, 0));
  }

  private void restartMember() {
    try {
      member.verbs().start(fleet.work().resolve("restart.log"), "restart");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static Fault killBoth(HostNode node) {
    Fault fault = node.killWarden();
    node.kill();
    return fault;
  }

  private static void hold(Supplier<Fault> fault, Duration time) {
    try (Fault _ = fault.get()) {
      HttpLoad.pause(time);
    }
  }

  /** Measures a fault after which {@code node} gets a new JVM. */
  private void inject(String name, int times, HostNode node, Runnable fault) {
    int repeatedBefore = repeated();
    List<Double> seconds = new ArrayList<>();
    while (seconds.size() < times) {
      progress.printf("round %d of %d: %s%n", seconds.size() + 1, times, name).flush();
      long jvm = readyJvm(node);
      fault.run();
      Waiting.awaitTrue(
          "the next JVM of " + node.host(),
          Waiting.LIMIT,
          () -> !List.of(0L, jvm).contains(readyJvm(node)));
      long ready = System.nanoTime();
      awaitCounts(node, 1);
      seconds.add((System.nanoTime() - ready) / 1e9);
      awaitCounts(member, 20);
      awaitCounts(worker, 20);
    }
    addRepeated(name, repeatedBefore);
    double median = Samples.of(seconds).median();
    rows.add(Row.limited(BENCH, name + ": READY to running", "s", median, MAX_RESUME_SECONDS));
  }

  /** The process of the node; 0 unless it is ready. */
  private static long readyJvm(HostNode node) {
    JsonNode entry = state(node).path("nodes").path(0);
    return entry.path("phase").asText().equals("ready") ? entry.at("/process/pid").asLong() : 0;
  }

  /** The warden's state file, which names its directory by a path that exists only on its host. */
  private static JsonNode state(HostNode node) {
    try {
      return Json.literal(Files.readString(node.host().file(DATA + "/warden.json")));
    } catch (IOException _) {
      return MissingNode.getInstance();
    }
  }

  private int repeated() {
    return fleet.nodes().stream()
        .map(AdoptionRun::counts)
        .mapToInt(counts -> counts.size() - new HashSet<>(counts).size())
        .sum();
  }

  private static void awaitCounts(HostNode node, int more) {
    int wanted = counts(node).size() + more;
    Waiting.awaitTrue(
        "the program on " + node.host(), Waiting.LIMIT, () -> counts(node).size() >= wanted);
  }

  private static List<String> counts(HostNode node) {
    Path file = node.host().file("%s/nodes/%s/data/counter/counts".formatted(DATA, node.name()));
    try {
      return Files.exists(file) ? Files.readAllLines(file) : List.of();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
