package io.mycelium.benchmarks.journal;

import io.mycelium.benchmarks.fixture.BareCassandra;
import io.mycelium.benchmarks.fixture.BareH2;
import io.mycelium.benchmarks.fixture.BareStore;
import io.mycelium.benchmarks.measure.BenchOptions;
import io.mycelium.benchmarks.measure.Row;
import io.mycelium.cli.startup.TemporaryFleet;
import io.mycelium.distribution.FileTree;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.function.Supplier;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The cost of the event log on each store, against bare statements on the same bytes. */
@Command(
    name = "log",
    description = "Measures writing, replaying, listing and verifying the event log.",
    mixinStandardHelpOptions = true)
public final class LogBench implements Callable<Integer> {
  static final String BENCH = "log";

  /** A rate of at least 0.7 of the baseline's is a time of at most this many times its time. */
  static final double MAX_TIME_RATIO = 1.43;

  @Spec
  @SuppressWarnings("NullAway.Init")
  private CommandSpec spec;

  @Mixin private final BenchOptions options = new BenchOptions();

  @Option(
      names = "--store",
      split = ",",
      paramLabel = "NAME",
      description = "h2, cassandra, or both (default). Cassandra needs JDK 17.")
  private List<String> stores = List.of("h2", "cassandra");

  @Option(
      names = "--events",
      paramLabel = "N",
      description = "Events to replay (default: 1000000).")
  private int events = 1_000_000;

  @Option(
      names = "--tasks",
      paramLabel = "N",
      description = "Tasks to list, export and verify, on H2 (default: 100000).")
  private int tasks = 100_000;

  private final Supplier<CommandLine> program;

  public LogBench(Supplier<CommandLine> program) {
    this.program = program;
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    List<String> chosen = stores.stream().map(name -> name.toLowerCase(Locale.ROOT)).toList();
    if (!Set.of("h2", "cassandra").containsAll(chosen)) {
      throw new ParameterException(
          spec.commandLine(),
          "--store is %s; use h2, cassandra or both, with a comma".formatted(stores));
    }
    if (events < LogReplay.ENTITIES) {
      throw new ParameterException(
          spec.commandLine(),
          "--events is %d; use %d or more".formatted(events, LogReplay.ENTITIES));
    }
    if (tasks <= TaskListCosts.FEW) {
      throw new ParameterException(
          spec.commandLine(),
          "--tasks is %d; use more than %d".formatted(tasks, TaskListCosts.FEW));
    }
    return options.run((rounds, progress) -> measure(chosen, rounds, progress));
  }

  private List<Row> measure(List<String> chosen, int rounds, PrintWriter progress)
      throws IOException, InterruptedException {
    List<Row> rows = new ArrayList<>();
    for (String name : chosen) {
      Consumer<String> status =
          text -> {
            progress.println(name + ": " + text);
            progress.flush();
          };
      status.accept("starting");
      Path folder = Files.createTempDirectory("mycelium-bench-log");
      try (BareStore store =
          name.equals("h2") ? new BareH2(folder) : BareCassandra.start(options.home(), folder)) {
        rows.addAll(LogWrites.measure(name, store, rounds, status));
        rows.addAll(LogReplay.measure(name, store, events, rounds, status));
      } finally {
        FileTree.delete(folder);
      }
    }
    if (chosen.contains("h2")) {
      try (TemporaryFleet fleet = new TemporaryFleet(program)) {
        rows.addAll(TaskListCosts.rows(BENCH, fleet, tasks, progress));
        rows.add(ExportVerification.measure(fleet, rounds, progress));
      }
    }
    return rows;
  }
}
