package io.mycelium.benchmarks.throughput;

import static io.mycelium.benchmarks.measure.BenchOptions.say;

import io.mycelium.benchmarks.fixture.LoopbackMachines;
import io.mycelium.benchmarks.measure.BenchOptions;
import io.mycelium.benchmarks.measure.LauncherOption;
import io.mycelium.benchmarks.measure.Row;
import io.mycelium.benchmarks.measure.Rows;
import io.mycelium.cli.startup.RunFailedException;
import io.mycelium.distribution.FileTree;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Empty tasks a second through HTTP and their costs, idle costs, and the time of commands. */
@Command(
    name = "throughput",
    description =
        "Measures empty tasks a second, their costs, idle nodes and the time of commands. Needs Linux.",
    mixinStandardHelpOptions = true)
public final class ThroughputBench implements Callable<Integer> {
  static final String BENCH = "throughput";

  private static final double MAX_TIME_BY_RESTATE = 1;
  private static final double MAX_PROCESSOR_BY_ONE_NODE = 2.5;
  private static final double MAX_TIME_BY_POSTGRESQL = 2;

  /** The parts of the benchmark, in the order of a run. */
  private enum Part {
    COMMANDS,
    ONE_NODE,
    RESTATE,
    THREE_NODES,
    CASSANDRA,
    POSTGRESQL;

    String label() {
      return BenchOptions.label(this);
    }
  }

  /** The cost of a task by which two parts are compared. */
  private enum Cost {
    TIME("time"),
    PROCESSOR_TIME("processor time");

    private final String label;

    Cost(String label) {
      this.label = label;
    }

    double millis(List<Row> rows, int tasks) {
      return this == TIME
          ? 1_000 / ThroughputRun.rate(rows, tasks)
          : ThroughputRun.processorMillis(rows, tasks);
    }
  }

  @Spec
  @SuppressWarnings("NullAway.Init")
  private CommandSpec spec;

  @Mixin private final BenchOptions options = new BenchOptions();
  @Mixin private final LauncherOption launchers = new LauncherOption();
  @Mixin private final ThroughputSizes sizes = new ThroughputSizes();

  @Option(
      names = "--part",
      split = ",",
      paramLabel = "NAME",
      description =
          "commands, one-node, restate, three-nodes, cassandra, which needs JDK 17, or postgresql (default: all).")
  private List<String> named = List.of();

  @Option(
      names = "--restate",
      paramLabel = "DIR",
      description =
          "The folder in which npm has installed Restate (default: build/restate of the checkout).")
  private @Nullable Path restateFolder;

  @Option(
      names = "--launcher",
      paramLabel = "FILE",
      description =
          "bin/mycelium of an installation to measure (default: the checkout's launcher).")
  private @Nullable Path launcher;

  private final Supplier<CommandLine> program;

  public ThroughputBench(Supplier<CommandLine> program) {
    this.program = program;
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    sizes.check(options);
    Set<Part> parts = options.chosen("--part", named, Part.class);
    if (launcher != null && !(Files.isRegularFile(launcher) && Files.isExecutable(launcher))) {
      throw new ParameterException(
          spec.commandLine(),
          "--launcher %s is not a program; name bin/mycelium of an installation"
              .formatted(launcher));
    }
    return launchers.run(
        options,
        launcher,
        (measured, rounds, progress) -> measure(measured, EnumSet.copyOf(parts), rounds, progress));
  }

  private List<Row> measure(Path launcher, Set<Part> parts, int rounds, PrintWriter progress)
      throws IOException, InterruptedException {
    checkMachine(progress);
    List<Row> rows = new ArrayList<>();
    Optional<String> missing =
        parts.contains(Part.RESTATE) ? restate().missing() : Optional.empty();
    if (missing.isPresent()) {
      if (!named.isEmpty() || restateFolder != null) {
        throw new RunFailedException(missing.get());
      }
      say(progress, missing.get());
      parts.remove(Part.RESTATE);
      rows.add(Row.information(BENCH, "restate: not measured", "left out", 1));
    }
    Map<Part, List<Row>> measured = new EnumMap<>(Part.class);
    for (Part part : parts) {
      List<Row> own =
          measure(launcher, part, rounds, line -> say(progress, part.label() + ": " + line));
      measured.put(part, own);
      boolean hasTargets = part == Part.COMMANDS || part == Part.ONE_NODE;
      List<Row> shown =
          own.stream()
              .map(row -> (hasTargets ? row : row.forInformation()).of(part.label()))
              .toList();
      rows.addAll(shown);
      if (measured.size() < parts.size()) {
        // The next part takes minutes, and may fail.
        say(progress, Rows.table(shown));
      }
    }
    rows.addAll(compared(measured, Part.ONE_NODE, Part.RESTATE, Cost.TIME, MAX_TIME_BY_RESTATE));
    rows.addAll(
        compared(
            measured,
            Part.THREE_NODES,
            Part.ONE_NODE,
            Cost.PROCESSOR_TIME,
            MAX_PROCESSOR_BY_ONE_NODE));
    rows.addAll(
        compared(measured, Part.CASSANDRA, Part.POSTGRESQL, Cost.TIME, MAX_TIME_BY_POSTGRESQL));
    return rows;
  }

  private static void checkMachine(PrintWriter progress) throws IOException {
    if (!Files.exists(Path.of("/proc/self/io"))) {
      throw new RunFailedException("this benchmark reads /proc/PID/io; run it on Linux");
    }
    Path temporary = Path.of(System.getProperty("java.io.tmpdir"));
    if (Files.getFileStore(temporary).type().equals("tmpfs")) {
      say(
          progress,
          "%s is in memory, where writes cost nothing; name a folder on a disk with JDK_JAVA_OPTIONS=-Djava.io.tmpdir=/var/tmp"
              .formatted(temporary));
    }
  }

  private List<Row> measure(Path launcher, Part part, int rounds, Consumer<String> progress)
      throws IOException, InterruptedException {
    FleetThroughput fleet = new FleetThroughput(program, options.home(), sizes, rounds, progress);
    Path folder = Files.createTempDirectory("mycelium-bench");
    try (LoopbackMachines machines = new LoopbackMachines(folder, launcher)) {
      return switch (part) {
        case COMMANDS -> CommandTimes.rows(machines, rounds, progress);
        case ONE_NODE -> fleet.onH2(machines, 1);
        case RESTATE -> restate().measure(folder, sizes, rounds, progress);
        case THREE_NODES -> fleet.onH2(machines, 3);
        case CASSANDRA -> fleet.onCassandra(machines, folder);
        case POSTGRESQL -> fleet.onPostgres(machines, folder);
      };
    } finally {
      FileTree.delete(folder);
    }
  }

  private RestateInstallation restate() {
    return new RestateInstallation(
        restateFolder == null ? options.home().resolve("build/restate") : restateFolder);
  }

  /** A row for each burst, if both parts have run. */
  private List<Row> compared(
      Map<Part, List<Row>> measured, Part part, Part baseline, Cost cost, double limit) {
    List<Row> own = measured.get(part);
    List<Row> other = measured.get(baseline);
    if (own == null || other == null) {
      return List.of();
    }
    List<Row> rows = new ArrayList<>();
    for (int tasks : sizes.bursts()) {
      String metric =
          "%s per task of %d tasks, by %s".formatted(cost.label, tasks, baseline.label());
      Row.Compared costs =
          new Row.Compared("ms", cost.millis(own, tasks), cost.millis(other, tasks));
      rows.add(Row.limitedRatio(BENCH, metric, costs, limit).of(part.label()));
    }
    return rows;
  }
}
