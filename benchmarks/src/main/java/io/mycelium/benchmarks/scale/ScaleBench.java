package io.mycelium.benchmarks.scale;

import static io.mycelium.benchmarks.measure.BenchOptions.say;

import io.mycelium.benchmarks.component.BenchNode;
import io.mycelium.benchmarks.fixture.BareCassandra;
import io.mycelium.benchmarks.fixture.DelayedLink;
import io.mycelium.benchmarks.measure.BenchOptions;
import io.mycelium.benchmarks.measure.Row;
import io.mycelium.benchmarks.measure.Rows;
import io.mycelium.benchmarks.scale.Tally.Measure;
import io.mycelium.cli.Verbs;
import io.mycelium.cli.startup.EmptyBundle;
import io.mycelium.cli.startup.RunFailedException;
import io.mycelium.distribution.FileTree;
import io.mycelium.machine.identity.FleetDirectory;
import io.mycelium.machine.journal.JournalStart;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** How the cost of a task grows with the members. It counts, so the machine matters little. */
@Command(
    name = "scale",
    description =
        "Counts the messages, statements, feed reads and lost Paxos rounds of a task in a growing fleet.",
    mixinStandardHelpOptions = true)
public final class ScaleBench implements Callable<Integer> {
  static final String BENCH = "scale";
  private static final double MAX_GROWTH = 1.5;
  private static final int MAX_TASKS = 100_000;
  private static final int MAX_ROUND_TRIP_MS = 100;
  private static final int MAX_SECONDS = 600;

  /** Smaller fleets have fewer sclerotia, so they are no baseline. */
  private static final int BASELINE_MEMBERS = 3;

  private enum Store {
    CASSANDRA,
    POSTGRESQL;

    String label() {
      return BenchOptions.label(this);
    }
  }

  @Mixin private final BenchOptions options = new BenchOptions();

  @Option(
      names = "--store",
      split = ",",
      paramLabel = "NAME",
      description = "cassandra, which needs JDK 17, or postgresql (default: both).")
  private List<String> named = List.of();

  @Option(
      names = "--members",
      split = ",",
      paramLabel = "N",
      description = "The sizes at which the growing fleet is measured (default: 1,3,12).")
  private List<Integer> sizes = List.of(1, 3, 12);

  @Option(
      names = "--tasks",
      paramLabel = "N",
      description = "The tasks at each size (default: ${DEFAULT-VALUE}).",
      defaultValue = "300")
  private int tasks;

  @Option(
      names = "--round-trip",
      paramLabel = "MS",
      description = "The delay between members, and to the store (default: ${DEFAULT-VALUE}).",
      defaultValue = "2")
  private int roundTripMs;

  @Option(
      names = "--settle",
      paramLabel = "SECONDS",
      description = "The time for the feed's readers after the tasks (default: ${DEFAULT-VALUE}).",
      defaultValue = "4")
  private int settleSeconds;

  @Option(
      names = "--idle",
      paramLabel = "SECONDS",
      description = "How long the idle fleet is counted (default: ${DEFAULT-VALUE}).",
      defaultValue = "5")
  private int idleSeconds;

  private final Supplier<CommandLine> program;

  public ScaleBench(Supplier<CommandLine> program) {
    this.program = program;
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    sizes.forEach(size -> options.require("--members", size, 1, FleetDirectory.MAX_NODES));
    options.require("--tasks", tasks, 1, MAX_TASKS);
    options.require("--round-trip", roundTripMs, 0, MAX_ROUND_TRIP_MS);
    options.require("--settle", settleSeconds, 1, MAX_SECONDS);
    options.require("--idle", idleSeconds, 1, MAX_SECONDS);
    List<Store> stores = List.copyOf(options.chosen("--store", named, Store.class));
    return options.run(
        (_, progress) -> {
          List<Row> rows = new ArrayList<>();
          for (Store store : stores) {
            measure(store, line -> say(progress, store.label() + ": " + line))
                .forEach(row -> rows.add(row.of(store.label())));
            if (store != stores.getLast()) {
              // The next store takes a minute or two, and may fail.
              say(progress, Rows.table(rows));
            }
          }
          return rows;
        });
  }

  private CountedStore start(Store store, Path folder) throws IOException, InterruptedException {
    return switch (store) {
      case CASSANDRA -> new CountedCassandra(BareCassandra.startQuickly(options.home(), folder));
      case POSTGRESQL -> CountedPostgres.start(options.home(), folder);
    };
  }

  private List<Row> measure(Store kind, Consumer<String> progress)
      throws IOException, InterruptedException {
    Path folder = Files.createTempDirectory("mycelium-bench-scale");
    Duration roundTrip = Duration.ofMillis(roundTripMs);
    progress.accept("starting the store");
    try (CountedStore store = start(kind, Files.createDirectory(folder.resolve("store")));
        DelayedLink link = new DelayedLink(store.server(), roundTrip)) {
      JournalStart.prepare(folder.resolve("fleet"), store.address(link.port()), () -> {});
      FleetDirectory fleet = FleetDirectory.open(folder.resolve("fleet")).orElseThrow();
      List<Row> rows;
      try (HostedMembers members = new HostedMembers(fleet, Collections.max(sizes), roundTrip)) {
        progress.accept("starting the first member");
        members.growTo(1);
        publish(fleet.root(), members.apis().getFirst());
        ScaleRun run = new ScaleRun(members, store, fleet.client().token(), progress);
        rows = rows(grow(members, run, progress));
      }
      if (store instanceof CountedCassandra cassandra) {
        progress.accept("writers that each reserve for themselves");
        rows.addAll(new CompetingWriters(cassandra, fleet).rows(new TreeSet<>(sizes)));
      }
      return rows;
    } finally {
      FileTree.delete(folder);
    }
  }

  private NavigableMap<Integer, ScaleRun.Costs> grow(
      HostedMembers members, ScaleRun run, Consumer<String> progress) throws IOException {
    NavigableMap<Integer, ScaleRun.Costs> measured = new TreeMap<>();
    for (int size : new TreeSet<>(sizes)) {
      progress.accept("growing the fleet to " + size);
      members.growTo(size);
      ScaleRun.Costs costs =
          run.measure(tasks, Duration.ofSeconds(settleSeconds), Duration.ofSeconds(idleSeconds));
      measured.put(size, costs);
      for (Measure measure : List.of(Measure.MESSAGES, Measure.STATEMENTS)) {
        progress.accept(
            "most %s for each task, with %d members:%s"
                .formatted(measure.label, size, costs.ofTasks().largest(measure, tasks)));
      }
    }
    return measured;
  }

  private void publish(Path data, URI api) throws IOException {
    Verbs verbs = new Verbs(program, data);
    BenchNode.publish(
        verb -> {
          Stream<String> url =
              verb.getFirst().equals("release") ? Stream.of("--url=" + api) : Stream.empty();
          Verbs.Ended ended = verbs.execute(Stream.concat(verb.stream(), url).toList());
          if (ended.code() != 0) {
            throw new RunFailedException(ended.toString());
          }
        },
        data.resolveSibling(""),
        EmptyBundle.COMPONENT,
        EmptyBundle.in(options.home()).folder());
  }

  private List<Row> rows(NavigableMap<Integer, ScaleRun.Costs> measured) {
    List<Row> rows = new ArrayList<>();
    measured.forEach(
        (size, costs) -> {
          List<Row> own = new ArrayList<>();
          ScaleRun.Costs baseline = size > BASELINE_MEMBERS ? measured.get(BASELINE_MEMBERS) : null;
          for (Measure measure : Measure.values()) {
            String metric = measure.label + " for each task";
            double value = costs.ofTasks().total(measure) / tasks;
            // Lost rounds are statements too, and a ratio of two numbers near 0 says nothing.
            own.add(
                baseline == null || measure == Measure.LOST_ROUNDS
                    ? Row.information(BENCH, metric, "count", value)
                    : Row.limitedRatio(
                        BENCH,
                        metric + ", by 3 members",
                        new Row.Compared("count", value, baseline.ofTasks().total(measure) / tasks),
                        MAX_GROWTH));
          }
          for (Measure measure : List.of(Measure.MESSAGES, Measure.STATEMENTS)) {
            double each = costs.idle().total(measure) / costs.idle().seconds() / size;
            own.add(Row.information(BENCH, measure.label + " of each idle member", "1/s", each));
          }
          own.add(Row.information(BENCH, "finished tasks", "1/s", costs.rate()));
          own.forEach(row -> rows.add(row.of(size == 1 ? "1 member" : size + " members")));
        });
    return rows;
  }
}
