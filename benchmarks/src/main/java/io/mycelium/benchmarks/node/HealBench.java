package io.mycelium.benchmarks.node;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.benchmarks.measure.BenchOptions;
import io.mycelium.benchmarks.measure.Row;
import io.mycelium.benchmarks.measure.Samples;
import io.mycelium.cli.startup.RunFailedException;
import io.mycelium.testbed.Fault;
import io.mycelium.testbed.FleetException;
import io.mycelium.testbed.FleetPlan;
import io.mycelium.testbed.HostFleet;
import io.mycelium.testbed.HostNode;
import io.mycelium.testbed.TaskOrder;
import io.mycelium.testbed.Waiting;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Predicate;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * How long a task takes to run elsewhere after a fault of its node. The fleet has three sclerotia
 * and one spare node on hosts of their own, which read one clock. The victim is always a
 * sclerotium, and the times are those of the events, so no request wakes the task. {@link
 * AdoptionRun} measures the programs that stay.
 */
@Command(
    name = "heal",
    description = "Measures how soon tasks move, and programs go on, after a fault. Needs root.",
    mixinStandardHelpOptions = true)
public final class HealBench implements Callable<Integer> {
  private static final String BENCH = "heal";
  private static final int HOSTS = 4;
  private static final int MIN_OUTAGE_SECONDS = 20;
  private static final int MAX_OUTAGE_SECONDS = 3_000;

  /** Between two faults the role returns sooner, and shared processors do not move it. */
  private static final FleetPlan PLAN =
      FleetPlan.aFleet()
          .withNodes(HOSTS)
          .withSetting("mycelium.promotion.settle", "2s")
          .withSetting("mycelium.promotion.pressure-for", "1h")
          .publishing("network-services", "1h");

  private enum Figure {
    DRAIN("drain", 2),
    KILL("kill -9 of a node", 3),
    CUT_OFF("host cut off", 20),
    HOST_LOST("host lost", 20),
    REPLACED("sclerotium replaced after its loss is known", 10);

    private final String metric;
    private final double maxSeconds;

    Figure(String metric, double maxSeconds) {
      this.metric = metric;
      this.maxSeconds = maxSeconds;
    }
  }

  @Mixin private final BenchOptions options = new BenchOptions();

  private enum Part {
    MOVES,
    PROGRAMS
  }

  @Option(
      names = "--only",
      split = ",",
      paramLabel = "PART",
      description = "Runs only these parts: moves, programs.")
  private List<String> only = List.of();

  @Option(
      names = "--outage",
      paramLabel = "SECONDS",
      defaultValue = "600",
      description = "How long the only member stays down (default: ${DEFAULT-VALUE}).")
  private int outageSeconds;

  private final Map<Figure, List<Double>> seconds = new EnumMap<>(Figure.class);
  private int attemptsLostByDrain;

  @Override
  public Integer call() throws IOException, InterruptedException {
    options.require("--outage", outageSeconds, MIN_OUTAGE_SECONDS, MAX_OUTAGE_SECONDS);
    Set<Part> parts = options.chosen("--only", only, Part.class);
    System.setProperty("mycelium.home", options.home().toString());
    return options.run(
        (rounds, progress) -> {
          List<Row> rows = new ArrayList<>();
          for (Part part : parts) {
            rows.addAll(measure(part, rounds, progress));
          }
          return rows;
        });
  }

  private List<Row> measure(Part part, int rounds, PrintWriter progress) throws IOException {
    progress.printf("starting Cassandra and the hosts%n").flush();
    try {
      HostFleet fleet =
          HostFleet.start(part == Part.MOVES ? PLAN : FleetPlan.aFleet().withNodes(1));
      List<Row> rows;
      try (fleet) {
        progress.printf("the logs are in %s until the run has succeeded%n", fleet.work()).flush();
        rows =
            part == Part.MOVES
                ? moves(fleet, rounds, progress)
                : new AdoptionRun(fleet, rounds, progress)
                    .measure(Duration.ofSeconds(outageSeconds));
      }
      fleet.delete();
      return rows;
    } catch (FleetException e) {
      throw new RunFailedException(String.valueOf(e.getMessage()), e);
    }
  }

  private List<Row> moves(HostFleet fleet, int rounds, PrintWriter progress) {
    fleet
        .nodes()
        .forEach(node -> fleet.tasks().run(TaskOrder.coordination("monitor.sample").on(node)));
    for (int round = 1; round <= rounds; round++) {
      for (Figure fault : List.of(Figure.DRAIN, Figure.KILL, Figure.HOST_LOST, Figure.CUT_OFF)) {
        double took = strike(fleet, fault);
        progress.printf("round %d of %d: %s, %.2f s%n", round, rounds, fault.metric, took).flush();
      }
    }
    return rows();
  }

  private double strike(HostFleet fleet, Figure fault) {
    String task = startOnASclerotium(fleet);
    JsonNode facts = fleet.tasks().awaitProgress(task);
    HostNode victim = fleet.nodeOfId(facts.path("node").asText());
    HostNode viewer = fleet.others(victim).getFirst();
    Instant begun = InstantSource.system().instant();
    Optional<Fault> lasting = inject(fault, victim, viewer, task);
    Instant running = await(viewer, "Task%7C" + task, "task.running", begun);
    if (fault == Figure.HOST_LOST) {
      Instant lost = await(viewer, "Fleet", "fleet.node-lost", begun);
      var _ =
          note(Figure.REPLACED, lost, await(viewer, "Fleet", "fleet.sclerotium-promoted", lost));
    }
    if (fault == Figure.DRAIN) {
      Predicate<JsonNode> counts =
          event ->
              event.path("type").asText().equals("task.attempt-lost")
                  && !event.at("/event/orderly").asBoolean();
      attemptsLostByDrain += (int) events(viewer, "Task%7C" + task).filter(counts).count();
      order(viewer, victim.id(), "resume");
    }
    lasting.ifPresent(Fault::undo);
    fleet.heal();
    Waiting.awaitTrue(
        "the cancellation of " + task,
        Waiting.LIMIT,
        () -> !viewer.api().post("/v1/tasks/" + task + "/cancel").isUnavailable());
    return note(fault, begun, running);
  }

  private static Optional<Fault> inject(
      Figure fault, HostNode victim, HostNode viewer, String task) {
    switch (fault) {
      case DRAIN -> drain(viewer, victim, task);
      case KILL -> victim.kill();
      case CUT_OFF -> {
        return Optional.of(victim.host().isolate());
      }
      case HOST_LOST, REPLACED -> {
        return Optional.of(victim.host().powerOff());
      }
    }
    return Optional.empty();
  }

  private static String startOnASclerotium(HostFleet fleet) {
    // The first three nodes are the dedicated sclerotia, so no role moves once they all have it.
    String spare = fleet.nodes().getLast().id();
    for (HostNode viewer : fleet.nodes()) {
      Waiting.awaitTrue(
          "the return of the dedicated sclerotia",
          Waiting.LIMIT,
          () ->
              fleet.described(viewer).stream()
                      .filter(node -> node.path("kind").asText().equals("dedicated-sclerotium"))
                      .count()
                  == HOSTS - 1);
    }
    // An endless watch reports no progress.
    TaskOrder watch = TaskOrder.coordination("monitor.watch").with(Map.of("samples", 1000));
    return fleet.tasks().submit(watch.withOption("not-on", spare));
  }

  /** The requests of {@code node drain --move}. */
  private static void drain(HostNode viewer, HostNode victim, String task) {
    order(viewer, victim.id(), "drain");
    Waiting.awaitTrue(
        "the move of " + task,
        Waiting.LIMIT,
        () -> {
          order(viewer, victim.id(), "move/" + task);
          return events(viewer, "Task%7C" + task)
              .anyMatch(event -> event.path("type").asText().equals("task.attempt-lost"));
        });
  }

  private static void order(HostNode viewer, String node, String verb) {
    var reply = viewer.api().post("/v1/nodes/%s/%s".formatted(node, verb));
    if (!reply.isDone()) {
      throw new FleetException("%s of %s was refused: %s".formatted(verb, node, reply.message()));
    }
  }

  /** The time of the first event of a type since a moment. */
  private static Instant await(HostNode viewer, String entity, String type, Instant since) {
    return Waiting.awaitPresent(
        "the event " + type,
        Waiting.LIMIT,
        () ->
            events(viewer, entity)
                .filter(event -> event.path("type").asText().equals(type))
                .map(event -> Instant.parse(event.path("at").asText()))
                .filter(since::isBefore)
                .findFirst());
  }

  private static Stream<JsonNode> events(HostNode viewer, String entity) {
    List<JsonNode> events = new ArrayList<>();
    viewer
        .api()
        .get("/v1/events?limit=1000&id=" + entity)
        .body()
        .path("items")
        .forEach(item -> events.add(item.path("facts")));
    return events.stream();
  }

  private double note(Figure figure, Instant from, Instant to) {
    double took = Duration.between(from, to).toMillis() / 1000.0;
    seconds.computeIfAbsent(figure, _ -> new ArrayList<>()).add(took);
    return took;
  }

  private List<Row> rows() {
    List<Row> rows = new ArrayList<>();
    seconds.forEach(
        (figure, rounds) -> {
          Samples took = Samples.of(rounds);
          rows.add(
              Row.limited(
                  BENCH, figure.metric + ", median", "s", took.median(), figure.maxSeconds));
          rows.add(
              Row.limited(BENCH, figure.metric + ", worst", "s", took.most(), figure.maxSeconds));
        });
    rows.add(Row.limited(BENCH, "attempts lost by a drain", "attempts", attemptsLostByDrain, 0));
    return rows;
  }
}
