package io.mycelium.benchmarks.journal;

import io.mycelium.audit.proof.SealLog;
import io.mycelium.benchmarks.fixture.LoopbackMachines;
import io.mycelium.benchmarks.measure.BenchOptions;
import io.mycelium.benchmarks.measure.ProcessUsage;
import io.mycelium.benchmarks.measure.Row;
import io.mycelium.benchmarks.measure.Samples;
import io.mycelium.cli.startup.EmptyBundle;
import io.mycelium.cli.startup.RunFailedException;
import io.mycelium.distribution.Deadline;
import io.mycelium.distribution.FileTree;
import io.mycelium.machine.identity.FleetDirectory;
import io.mycelium.machine.journal.FleetStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Compares a fleet of ten years with one of a tenth of that age, both sealed and summarized. */
@Command(
    name = "aged",
    description = "Compares everyday commands on an aged fleet with those on a younger one.",
    mixinStandardHelpOptions = true)
public final class AgedBench implements Callable<Integer> {
  private static final String BENCH = "aged";
  private static final double MAX_RATIO = 1.3;
  private static final int RECENT_TASKS = 5_000;
  private static final Duration LIMIT = Duration.ofHours(1);

  /** A node that has just started compiles for a while. */
  private static final Duration SETTLE = Duration.ofSeconds(5);

  @Mixin private final BenchOptions options = new BenchOptions();

  @Option(
      names = "--percent",
      paramLabel = "N",
      description =
          "The age, of 5,000,000 events, 100,000 publications, 10,000 workers and 50,000 keys (default: 100).")
  private int percent = 100;

  /** A figure of each round. */
  private record Figure(String name, String unit) {}

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (percent < 1 || percent > 100) {
      throw new IllegalArgumentException("--percent is %d; use 1 to 100".formatted(percent));
    }
    return options.run(
        (rounds, out) -> {
          long begun = System.nanoTime();
          Consumer<String> progress =
              text ->
                  out.printf("%5d s  %s%n", (System.nanoTime() - begun) / 1_000_000_000, text)
                      .flush();
          Path work = Files.createTempDirectory("mycelium-bench-aged");
          try (Run young = new Run(work.resolve("young"), options.home(), progress);
              Run old = new Run(work.resolve("old"), options.home(), progress)) {
            young.age(AgedFleet.Age.FULL.times(percent / 1_000.0));
            old.age(AgedFleet.Age.FULL.times(percent / 100.0));
            for (int round = 0; round < rounds; round++) {
              young.round(round);
              old.round(round);
            }
            return old.figures.keySet().stream().map(figure -> row(figure, old, young)).toList();
          } finally {
            FileTree.delete(work);
          }
        });
  }

  private static Row row(Figure figure, Run old, Run young) {
    return Row.limitedRatio(
        BENCH,
        figure.name(),
        new Row.Compared(figure.unit(), old.median(figure), young.median(figure)),
        MAX_RATIO);
  }

  /** One fleet and its figures. It runs only within a call. */
  private static final class Run implements AutoCloseable {
    private final Map<Figure, List<Double>> figures = new LinkedHashMap<>();
    private final LoopbackMachines machines;
    private final Path data;
    private final Path work;
    private final EmptyBundle empty;
    private final Consumer<String> progress;

    Run(Path work, Path home, Consumer<String> progress) throws IOException {
      this.work = Files.createDirectory(work);
      this.machines = LoopbackMachines.sandboxed(work, home.resolve("mycelium"));
      this.data = work.resolve("machine-1");
      this.empty = EmptyBundle.in(home);
      this.progress = text -> progress.accept(work.getFileName() + ": " + text);
    }

    double median(Figure figure) {
      return Samples.of(Objects.requireNonNull(figures.get(figure))).median();
    }

    @Override
    public void close() {
      machines.close();
    }

    void age(AgedFleet.Age age) throws IOException, InterruptedException {
      Path _ = machines.found();
      Files.writeString(
          Files.createDirectory(work.resolve("hello")).resolve("component.yaml"),
          "{component: hello, memory: 16 MiB, operations: {main: {command: [echo, hello]}}}");
      command("publish", work.resolve("hello").toString());
      command("down");
      AgedFleet fleet =
          new AgedFleet(FleetDirectory.open(data).orElseThrow(), age, empty, progress);
      fleet.write(work);
      progress.accept("the node verifies the release log");
      command("up", "--detach");
      command("release", "summarize");
      progress.accept("the node seals the event log");
      awaitSealed();
      command("down");
      fleet.writeRecent(RECENT_TASKS);
      command("up", "--detach");
      command("run", "hello", "main");
      progress.accept("the first backup");
      command(
          "backup-schedule",
          "set",
          Files.createDirectory(work.resolve("backups")).toString(),
          "--keep",
          "1");
      command("down");
    }

    private void awaitSealed() throws IOException, InterruptedException {
      try (FleetStore store = FleetStore.open(data)) {
        long last = store.reader().lastIndex();
        SealLog seals = new SealLog(store.reader());
        command("config", "set", "journal.retention", "10s");
        Deadline deadline = Deadline.after(LIMIT);
        for (long shown = 0; seals.current().freedIndex() < last; ) {
          if (deadline.isOver()) {
            throw new RunFailedException("the log was not sealed within " + LIMIT);
          }
          Deadline.pause(Duration.ofSeconds(1));
          if (seals.current().sealedIndex() > shown) {
            shown = seals.current().sealedIndex();
            progress.accept("sealed up to index %d of %d".formatted(shown, last));
          }
        }
      }
      command("config", "set", "journal.retention", "90d");
    }

    void round(int round) throws IOException, InterruptedException {
      timed("start", "up", "--detach");
      timed("signing the log after the start", "audit", "checkpoints", "--sign");
      Deadline.pause(SETTLE);
      Files.writeString(work.resolve("hello/round"), Integer.toString(round));
      timed("publish", "publish", work.resolve("hello").toString());
      timed("run", "run", "hello", "main");
      timed("get tasks", "get", "tasks");
      double resident = ProcessUsage.mean(List.of(machines.nodes().getFirst())).residentBytes();
      add("memory of the node", "MB", resident / 1e6);
      add("a worker's join", "s", machines.joinWorker("").toMillis() / 1e3);
      String worker = work.resolve("machine-" + machines.size()).toString();
      String _ = machines.run(List.of("down", "--data", worker));
      timed("scheduled backup", "backup-schedule", "run");
      command("down");
      add("journal", "MB", Files.size(data.resolve("journal/journal.mv.db")) / 1e6);
    }

    private void timed(String name, String... words) throws IOException, InterruptedException {
      long begun = System.nanoTime();
      command(words);
      add(name, "s", (System.nanoTime() - begun) / 1e9);
    }

    private void add(String name, String unit, double value) {
      progress.accept("%s: %.2f %s".formatted(name, value, unit));
      figures.computeIfAbsent(new Figure(name, unit), _ -> new ArrayList<>()).add(value);
    }

    private void command(String... words) throws IOException, InterruptedException {
      String _ =
          machines.run(
              Stream.concat(Stream.of(words), Stream.of("--data", data.toString())).toList());
    }
  }
}
