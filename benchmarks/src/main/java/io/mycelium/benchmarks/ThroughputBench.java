package io.mycelium.benchmarks;

import io.mycelium.cli.startup.EmptyBundle;
import io.mycelium.cli.startup.RunFailedException;
import io.mycelium.cli.startup.TemporaryFleet;
import io.mycelium.machine.identity.FleetDirectory;
import io.mycelium.machine.warden.WardenState;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** How many empty tasks a fleet finishes a second through HTTP, and what an idle node costs. */
@Command(
    name = "throughput",
    description = "Measures empty tasks a second on three nodes, and idle processor time.",
    mixinStandardHelpOptions = true)
final class ThroughputBench implements Callable<Integer> {
  private static final String BENCH = "throughput";
  private static final int NODES = 3;
  private static final int LARGE_FACTOR = 10;
  private static final int COMMANDS_FACTOR = 3;
  private static final int MAX_TASKS = 100_000;
  private static final int MAX_IDLE_SECONDS = 3_600;
  private static final double MAX_COMMANDS_PER_TASK = 8;
  private static final double MAX_IDLE_PERCENT = 1;

  /** The rates count as the same while a task of the large burst takes at most this much longer. */
  private static final double MAX_SLOWDOWN = 1.1;

  @Spec
  @SuppressWarnings("NullAway.Init")
  private CommandSpec spec;

  @Mixin private final BenchOptions options = new BenchOptions();

  @Option(
      names = "--tasks",
      paramLabel = "N",
      description =
          "Tasks of the small burst; the large one has ten times as many (default: ${DEFAULT-VALUE}).",
      defaultValue = "1000")
  private int tasks;

  @Option(
      names = "--idle",
      paramLabel = "SECONDS",
      description =
          "How long the idle nodes settle, and then are measured (default: ${DEFAULT-VALUE}).",
      defaultValue = "20")
  private int idleSeconds;

  private final Supplier<CommandLine> program;

  ThroughputBench(Supplier<CommandLine> program) {
    this.program = program;
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    require("--tasks", tasks, MAX_TASKS);
    require("--idle", idleSeconds, MAX_IDLE_SECONDS);
    return options.run(this::measure);
  }

  private void require(String option, int value, int max) {
    if (value < 1 || value > max) {
      throw new ParameterException(
          spec.commandLine(), "%s %d is not within 1 to %d".formatted(option, value, max));
    }
  }

  private List<Row> measure(int rounds, PrintWriter progress)
      throws IOException, InterruptedException {
    EmptyBundle bundle = EmptyBundle.in(options.home());
    try (TemporaryFleet fleet = new TemporaryFleet(program, NODES, "")) {
      BenchNode.publish(fleet, EmptyBundle.COMPONENT, bundle.folder());
      List<WardenState.NodeState> nodes = WardenState.read(fleet.data()).orElseThrow().nodes();
      List<URI> addresses = nodes.stream().map(node -> URI.create(node.http())).toList();
      String token = FleetDirectory.open(fleet.data()).orElseThrow().client().token();
      progress.printf("leaving the fleet idle for %d s%n", 2 * idleSeconds);
      progress.flush();
      // First, because a burst leaves minutes of compilation and passivation behind.
      Row idle = idle(nodes);
      List<Row> rows = new ArrayList<>(rates(new HttpLoad(addresses, token, progress), rounds));
      rows.add(idle);
      return rows;
    }
  }

  private List<Row> rates(HttpLoad load, int rounds) {
    var _ = load.commands("warm-up", tasks);
    var _ = load.tasks("warm-up", tasks);
    List<Double> commands = new ArrayList<>();
    List<Double> small = new ArrayList<>();
    List<Double> large = new ArrayList<>();
    for (int round = 1; round <= rounds; round++) {
      String name = "round %d of %d".formatted(round, rounds);
      small.add(load.tasks(name, tasks));
      large.add(load.tasks(name, LARGE_FACTOR * tasks));
      commands.add(load.commands(name, COMMANDS_FACTOR * tasks));
    }
    return rows(
        Samples.of(commands).median(), Samples.of(small).median(), Samples.of(large).median());
  }

  private List<Row> rows(double commands, double small, double large) {
    String few = "%d tasks".formatted(tasks);
    String many = "%d tasks".formatted(LARGE_FACTOR * tasks);
    return List.of(
        Row.information(BENCH, "persisted commands", "1/s", commands),
        Row.information(BENCH, "finished, " + few, "1/s", small),
        Row.information(BENCH, "finished, " + many, "1/s", large),
        times(
            "time per task of %s, by a command".formatted(few),
            small,
            commands,
            MAX_COMMANDS_PER_TASK),
        times(
            "time per task of %s, by a command".formatted(many),
            large,
            commands,
            MAX_COMMANDS_PER_TASK),
        times(
            "time per task of %s, by that of %s".formatted(many, few), large, small, MAX_SLOWDOWN));
  }

  private static Row times(String metric, double rate, double baselineRate, double limit) {
    return Row.limitedRatio(
        BENCH, metric, new Row.Compared("ms", 1_000 / rate, 1_000 / baselineRate), limit);
  }

  private Row idle(List<WardenState.NodeState> nodes) {
    Duration window = Duration.ofSeconds(idleSeconds);
    HttpLoad.pause(window);
    long begun = System.nanoTime();
    long before = processorNanos(nodes);
    HttpLoad.pause(window);
    double percent = 100.0 * (processorNanos(nodes) - before) / (System.nanoTime() - begun);
    return Row.limited(
        BENCH,
        "processor time of an idle node",
        "% of one",
        percent / nodes.size(),
        MAX_IDLE_PERCENT);
  }

  private static long processorNanos(List<WardenState.NodeState> nodes) {
    return nodes.stream()
        .mapToLong(
            node ->
                ProcessHandle.of(node.pid())
                    .flatMap(process -> process.info().totalCpuDuration())
                    .orElseThrow(() -> new RunFailedException(node.name() + " has ended"))
                    .toNanos())
        .sum();
  }
}
