package io.mycelium.benchmarks.release;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.benchmarks.measure.BenchOptions;
import io.mycelium.benchmarks.measure.Row;
import io.mycelium.benchmarks.measure.Samples;
import io.mycelium.cli.startup.EmptyBundle;
import io.mycelium.cli.startup.RunFailedException;
import io.mycelium.cli.startup.TemporaryFleet;
import io.mycelium.distribution.Deadline;
import io.mycelium.fleet.api.Json;
import io.mycelium.machine.identity.FleetDirectory;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/**
 * How long a revocation takes to reach every node. Each node has the bundle, and stores an event
 * when it has quarantined it and ended its slots; all read one clock.
 */
@Command(
    name = "revoke",
    description = "Measures how long a revocation takes to reach every node.",
    mixinStandardHelpOptions = true)
public final class RevokeBench implements Callable<Integer> {
  private static final String BENCH = "revoke";
  private static final double MAX_SECONDS = 5;
  private static final int MOST = 99;
  private static final Duration LIMIT = Duration.ofMinutes(1);
  private static final Duration LOOK_AGAIN = Duration.ofMillis(500);

  /**
   * This many nodes need the profile of a network. With the short periods of one machine, their
   * messages alone would keep it busy.
   */
  private static final String SETTINGS = "mycelium.profile = lan";

  private static final String QUARANTINED = "component.bundle-quarantined";

  @Spec
  @SuppressWarnings("NullAway.Init")
  private CommandSpec spec;

  @Mixin private final BenchOptions options = new BenchOptions();

  @Option(
      names = "--nodes",
      paramLabel = "N",
      description = "Number of nodes (default: ${DEFAULT-VALUE}).",
      defaultValue = "20")
  private int nodes;

  private final InstantSource clock = InstantSource.system();
  private final Supplier<CommandLine> program;

  public RevokeBench(Supplier<CommandLine> program) {
    this.program = program;
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (nodes < 1 || nodes > FleetDirectory.MAX_NODES) {
      throw new ParameterException(
          spec.commandLine(),
          "--nodes %d is not within 1 to %d".formatted(nodes, FleetDirectory.MAX_NODES));
    }
    return options.run(this::measure);
  }

  private List<Row> measure(int rounds, PrintWriter progress)
      throws IOException, InterruptedException {
    List<Double> reached = new ArrayList<>();
    List<Double> answered = new ArrayList<>();
    try (TemporaryFleet fleet = new TemporaryFleet(program, nodes, SETTINGS)) {
      String key = fleet.file("publisher.key").toString();
      fleet.run("keys", "generate", fleet.file("publisher").toString());
      fleet.run(
          "release", "delegate", EmptyBundle.COMPONENT, fleet.file("publisher.pub").toString());
      for (int round = 1; round <= rounds; round++) {
        String version = "1.0." + round;
        publish(fleet, version, key);
        long before = lastIndex(fleet);
        Instant begun = clock.instant();
        fleet.run(
            "release",
            "revoke",
            EmptyBundle.COMPONENT,
            version,
            "--reason",
            "measured",
            "--key",
            key);
        answered.add(seconds(Duration.between(begun, clock.instant())));
        List<Double> nodesReached = awaitAll(fleet, version, before, begun);
        reached.addAll(nodesReached);
        progress.printf(
            "round %d of %d: the last of %d nodes after %.2f s%n",
            round, rounds, nodes, Samples.of(nodesReached).most());
        progress.flush();
      }
    }
    return rows(Samples.of(reached), Samples.of(answered));
  }

  private List<Row> rows(Samples reached, Samples answered) {
    String what = "command to the end on a node, %d nodes".formatted(nodes);
    return List.of(
        Row.limited(BENCH, what + ", p99", "s", reached.percentile(MOST), MAX_SECONDS),
        Row.information(BENCH, what + ", median", "s", reached.median()),
        Row.information(BENCH, what + ", the first", "s", reached.least()),
        Row.information(BENCH, what + ", the last", "s", reached.most()),
        Row.information(BENCH, "command to its answer, median", "s", answered.median()));
  }

  /** Publishes a release with a content of its own, and has all nodes fetch it. */
  private void publish(TemporaryFleet fleet, String version, String key) throws IOException {
    Path folder = fleet.file("prepared-" + version);
    EmptyBundle.in(options.home()).copy(folder, version, version.getBytes(UTF_8));
    String bundle = fleet.file(version + ".bundle").toString();
    fleet.run(
        "bundle", "create", folder.toString(), "--key", key, "--retention", "1h", "-o", bundle);
    fleet.run("release", "publish", bundle, "--key", key);
    fleet.run(
        "release",
        "preheat",
        EmptyBundle.COMPONENT,
        version,
        "--copies",
        Integer.toString(nodes),
        "--wait");
  }

  /** When each node had quarantined the bundle, in seconds since the command. */
  private List<Double> awaitAll(TemporaryFleet fleet, String version, long after, Instant begun)
      throws InterruptedException {
    Map<String, Double> reached = new TreeMap<>();
    while (reached.size() < nodes) {
      if (Duration.between(begun, clock.instant()).compareTo(LIMIT) > 0) {
        throw new RunFailedException(
            "%d of %d nodes received the revocation of %s within %s"
                .formatted(reached.size(), nodes, version, LIMIT));
      }
      Deadline.pause(LOOK_AGAIN);
      for (JsonNode event : events(fleet, after)) {
        JsonNode facts = event.path("facts");
        if (facts.path("type").asText().equals(QUARANTINED)
            && facts.at("/event/version").asText().equals(version)) {
          Instant at = Instant.parse(facts.path("at").asText());
          reached.put(facts.path("entity").asText(), seconds(Duration.between(begun, at)));
        }
      }
    }
    return List.copyOf(reached.values());
  }

  private static long lastIndex(TemporaryFleet fleet) {
    return events(fleet, 0).stream()
        .mapToLong(event -> event.at("/facts/index").asLong())
        .max()
        .orElse(0);
  }

  private static List<JsonNode> events(TemporaryFleet fleet, long after) {
    return fleet
        .output("events", "--id", "Component", "--after", Long.toString(after), "-o", "json")
        .lines()
        .map(RevokeBench::parsed)
        .toList();
  }

  private static JsonNode parsed(String line) {
    try {
      return Json.MAPPER.readTree(line);
    } catch (JsonProcessingException e) {
      throw new RunFailedException("expected an event, got '%s'".formatted(line), e);
    }
  }

  private static double seconds(Duration duration) {
    return duration.toMillis() / 1000.0;
  }
}
