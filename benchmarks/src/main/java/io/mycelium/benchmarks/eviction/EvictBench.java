package io.mycelium.benchmarks.eviction;

import io.mycelium.benchmarks.measure.Baselines;
import io.mycelium.benchmarks.measure.BenchOptions;
import io.mycelium.benchmarks.measure.Row;
import io.mycelium.benchmarks.measure.Samples;
import java.io.IOException;
import java.io.PrintWriter;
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

/** The cost of reloading evicted components, under our policy and under others. */
@Command(
    name = "evict",
    description = "Replays access traces against the eviction policy and sums the reload times.",
    mixinStandardHelpOptions = true)
public final class EvictBench implements Callable<Integer> {
  private static final String BENCH = "evict";
  private static final double MAX_TIMES_A_RIVAL = 1.01;
  private static final int MAX_SHORTENED = 10_000;

  @Spec
  @SuppressWarnings("NullAway.Init")
  private CommandSpec spec;

  @Mixin private final BenchOptions options = new BenchOptions();

  @Option(
      names = "--seed",
      paramLabel = "N",
      description =
          "Random seed of the first round; each round adds 1 (default: ${DEFAULT-VALUE}).",
      defaultValue = "20261128")
  private long seed;

  @Option(
      names = "--shorten",
      paramLabel = "N",
      description = "Divides the length of the traces by N (default: ${DEFAULT-VALUE}).",
      defaultValue = "1")
  private int shorten;

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (shorten < 1 || shorten > MAX_SHORTENED) {
      throw new ParameterException(
          spec.commandLine(),
          "--shorten %d is not within 1 to %d".formatted(shorten, MAX_SHORTENED));
    }
    return options.run(this::measure);
  }

  private List<Row> measure(int rounds, PrintWriter progress) throws IOException {
    List<EvictionBaseline> rivals = Baselines.of(EvictionBaseline.class, progress);
    List<Row> rows = new ArrayList<>();
    List<List<EvictionTrace>> generated = new ArrayList<>();
    for (int round = 0; round < rounds; round++) {
      generated.add(EvictionTrace.generated(seed + round, shorten));
    }
    for (int i = 0; i < generated.getFirst().size(); i++) {
      int index = i;
      String name = generated.getFirst().get(i).name();
      rows.addAll(
          rows(
              name, generated.stream().map(traces -> List.of(traces.get(index))).toList(), rivals));
      progress.println("%s: done".formatted(name));
      progress.flush();
    }
    rows.addAll(recorded(List.of(RecordedTrace.demo()), rivals));
    rows.addAll(recorded(RecordedTrace.demoByNode(), rivals));
    return rows;
  }

  /**
   * The demo has few uses. If plain LRU loads nothing twice, no policy can differ, and a row says
   * so. Further rows give the number of uses and the first loads, which every policy pays.
   */
  private static List<Row> recorded(List<EvictionTrace> nodes, List<EvictionBaseline> rivals) {
    String name = nodes.getFirst().name();
    Samples plain = summed(List.of(nodes), EvictBench::plainSeconds);
    Samples first = summed(List.of(nodes), Evictions::firstLoadsSeconds);
    boolean choice = plain.median() > first.median();
    List<Row> rows = new ArrayList<>(rows(name, List.of(nodes), rivals));
    int uses = nodes.stream().mapToInt(trace -> trace.uses().size()).sum();
    rows.add(
        Row.information(
            BENCH,
            "uses, %s%s".formatted(name, choice ? "" : ", too few for a choice to matter"),
            "",
            uses));
    rows.add(Row.information(BENCH, "first loads alone, %s".formatted(name), "s", first.median()));
    return rows;
  }

  private static double plainSeconds(EvictionTrace trace) {
    return Evictions.reloadSeconds(trace, Evictions.leastRecentlyUsed(trace.capacityBytes()));
  }

  /** Replays the traces of each round, each in a memory of its own, and sums their costs. */
  private static List<Row> rows(
      String name, List<List<EvictionTrace>> rounds, List<EvictionBaseline> rivals) {
    Samples ours = summed(rounds, Evictions::reloadSeconds);
    Samples plain = summed(rounds, EvictBench::plainSeconds);
    List<Row> rows = new ArrayList<>();
    for (EvictionBaseline rival : rivals) {
      Samples others =
          summed(
              rounds, trace -> Evictions.reloadSeconds(trace, rival.open(trace.capacityBytes())));
      rows.add(
          Row.limitedRatio(
              BENCH,
              "reloads, %s, by %s".formatted(name, rival.name()),
              new Row.Compared("s", ours.median(), others.median()),
              MAX_TIMES_A_RIVAL));
    }
    rows.add(
        Row.beside(
            BENCH, "reloads, %s, by LRU".formatted(name), "s", ours.median(), plain.median()));
    rows.add(Row.information(BENCH, "reloads, %s, least".formatted(name), "s", ours.least()));
    rows.add(Row.information(BENCH, "reloads, %s, most".formatted(name), "s", ours.most()));
    return rows;
  }

  private static Samples summed(
      List<List<EvictionTrace>> rounds, ToDoubleFunction<EvictionTrace> seconds) {
    return Samples.of(
        rounds.stream().mapToDouble(traces -> traces.stream().mapToDouble(seconds).sum()));
  }
}
