package io.mycelium.benchmarks.release;

import io.mycelium.benchmarks.measure.BenchOptions;
import io.mycelium.benchmarks.measure.Row;
import io.mycelium.benchmarks.measure.Samples;
import io.mycelium.benchmarks.simulation.SwarmFigures;
import io.mycelium.benchmarks.simulation.SwarmScenario;
import io.mycelium.benchmarks.simulation.SwarmScenario.Bundle;
import io.mycelium.benchmarks.simulation.SwarmSimulation;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.ToDoubleFunction;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** How near a swarm comes to the shortest possible time, in virtual time with real decisions. */
@Command(
    name = "swarm-simulation",
    description = "Simulates swarm downloads.",
    mixinStandardHelpOptions = true)
public final class SwarmSimulationBench implements Callable<Integer> {
  private static final String BENCH = "swarm-simulation";
  private static final int FEW = 32;
  private static final int COLD = 16;
  private static final double MAX_TIMES_THE_BOUND = 1 / 0.85;
  private static final double MAX_COPIES = 1.15;
  private static final double MAX_COLD_COPIES = 1.2;
  private static final double MAX_TAIL = 1.3;

  /** 512 MiB, in chunks of which a computer can simulate enough. */
  private static final Bundle FOR_MANY = new Bundle(256, 2 << 20);

  @Spec
  @SuppressWarnings("NullAway.Init")
  private CommandSpec spec;

  @Mixin private final BenchOptions options = new BenchOptions();

  @Option(
      names = "--nodes",
      paramLabel = "N",
      description = "Number of nodes in the large swarm (default: ${DEFAULT-VALUE}).",
      defaultValue = "10000")
  private int nodes;

  @Option(
      names = "--seed",
      paramLabel = "N",
      description =
          "Random seed of the first round; each round adds 1 (default: ${DEFAULT-VALUE}).",
      defaultValue = "1")
  private long seed;

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (nodes < 1 || nodes > SwarmScenario.MAX_NODES) {
      throw new ParameterException(
          spec.commandLine(),
          "--nodes %d is not within 1 to %d".formatted(nodes, SwarmScenario.MAX_NODES));
    }
    return options.run(this::measure);
  }

  private List<Row> measure(int rounds, PrintWriter progress) {
    List<SwarmFigures> few = new ArrayList<>();
    List<SwarmFigures> cold = new ArrayList<>();
    for (int round = 0; round < rounds; round++) {
      few.add(SwarmSimulation.run(SwarmScenario.of(FEW, seed + round)));
      cold.add(
          SwarmSimulation.run(
              SwarmScenario.of(COLD, seed + round).withArrival(Duration.ofSeconds(1))));
    }
    List<Row> rows = new ArrayList<>(rows(SwarmScenario.of(FEW, seed), few));
    rows.addAll(
        Row.limited(
            BENCH,
            "source copies, %d cold nodes within a second".formatted(COLD),
            "",
            samples(cold, SwarmFigures::sourceCopies),
            MAX_COLD_COPIES));
    tell(progress, "%d nodes: done; next is one round with %d nodes".formatted(FEW, nodes));
    SwarmScenario many = SwarmScenario.of(nodes, seed).withBundle(FOR_MANY);
    SwarmFigures figures =
        SwarmSimulation.run(
            many,
            percent -> tell(progress, "%d nodes: %d %% have finished".formatted(nodes, percent)));
    rows.addAll(rows(many, List.of(figures)));
    return rows;
  }

  private static void tell(PrintWriter progress, String line) {
    progress.println(line);
    progress.flush();
  }

  private static List<Row> rows(SwarmScenario scenario, List<SwarmFigures> rounds) {
    String who = "%d nodes".formatted(scenario.nodes());
    boolean isGate = scenario.nodes() == FEW;
    List<Row> rows = new ArrayList<>();
    Samples last = samples(rounds, each -> each.last().toNanos() / 1e9);
    rows.add(
        Row.limitedRatio(
            BENCH,
            "last node by the fluid bound, " + who,
            new Row.Compared("s", last.median(), scenario.fluidBound().toNanos() / 1e9),
            MAX_TIMES_THE_BOUND));
    rows.addAll(Row.spread(BENCH, "last node, " + who, "s", last));
    rows.addAll(
        Row.limited(
            BENCH,
            "source copies, " + who,
            "",
            samples(rounds, SwarmFigures::sourceCopies),
            MAX_COPIES));
    rows.addAll(
        Row.limited(
            BENCH, "p99 by median, " + who, "", samples(rounds, SwarmFigures::tail), MAX_TAIL));
    rows.add(
        Row.information(
            BENCH,
            "bytes that came twice, " + who,
            "%",
            100 * samples(rounds, SwarmFigures::duplicateShare).median()));
    return isGate ? rows : rows.stream().map(Row::forInformation).toList();
  }

  private static Samples samples(List<SwarmFigures> rounds, ToDoubleFunction<SwarmFigures> figure) {
    return Samples.of(rounds.stream().mapToDouble(figure));
  }
}
