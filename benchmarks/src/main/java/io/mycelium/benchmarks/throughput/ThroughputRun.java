package io.mycelium.benchmarks.throughput;

import static io.mycelium.benchmarks.throughput.ThroughputBench.BENCH;

import io.mycelium.benchmarks.fixture.HttpLoad;
import io.mycelium.benchmarks.measure.Row;
import io.mycelium.benchmarks.measure.Samples;
import io.mycelium.benchmarks.measure.ServerUsage;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** The steps that every system goes through: idle, warm-up, bursts, single tasks and rest. */
final class ThroughputRun {
  private static final Duration COLD = Duration.ofSeconds(20);
  private static final int MAX_SINGLE_TASKS = 1_000;
  private static final double MEGA = 1_000_000;

  private static final double MAX_IDLE_PERCENT = 1.5;
  private static final double MAX_IDLE_MB = 260;
  private static final double MAX_PROCESSOR_MS = 2;
  private static final double MAX_DISK_KB = 12;
  private static final double MAX_SINGLE_MS = 5;
  private static final double MAX_COLD_SLOWDOWN = 2;
  private static final double MAX_MEMORY_GROWTH = 1.3;

  /** The rates count as the same while a task of the large burst takes at most this much longer. */
  private static final double MAX_LARGE_SLOWDOWN = 1.1;

  /**
   * A system that has just started.
   *
   * @param processes its current process ids, by kind
   * @param folder where it writes
   * @param task runs one empty task to its end
   */
  record Server(
      Supplier<Map<String, List<Long>>> processes,
      Path folder,
      HttpLoad load,
      HttpLoad.Call task) {}

  private final Server server;
  private final ThroughputSizes sizes;
  private final Consumer<String> progress;
  private final List<Row> rows = new ArrayList<>();

  private ThroughputRun(Server server, ThroughputSizes sizes, Consumer<String> progress) {
    this.server = server;
    this.sizes = sizes;
    this.progress = progress;
  }

  /** Measures; the limits of the rows are the targets for one node. */
  static List<Row> rows(Server server, ThroughputSizes sizes, int rounds, Consumer<String> progress)
      throws IOException {
    return new ThroughputRun(server, sizes, progress).measure(rounds);
  }

  /** The tasks a second that {@link #rows} has found for the burst of this size. */
  static double rate(List<Row> rows, int tasks) {
    return value(rows, finished(tasks));
  }

  /** The processor time that {@link #rows} has found for each task of that burst. */
  static double processorMillis(List<Row> rows, int tasks) {
    return value(rows, "processor time " + each(tasks));
  }

  private static String each(int tasks) {
    return "for each of %d tasks".formatted(tasks);
  }

  private static double value(List<Row> rows, String metric) {
    return rows.stream()
        .filter(row -> row.metric().equals(metric))
        .findFirst()
        .orElseThrow()
        .value();
  }

  private static String finished(int tasks) {
    return "finished, %d tasks".formatted(tasks);
  }

  /** Compares two rates by the time of one task, since a limit is always a maximum. */
  static Row times(String metric, double rate, double baselineRate, double limit) {
    return Row.limitedRatio(
        BENCH, metric, new Row.Compared("ms", 1_000 / rate, 1_000 / baselineRate), limit);
  }

  private List<Row> measure(int rounds) throws IOException {
    // First, because a burst leaves minutes of compilation behind.
    double idleMb = sizes.onlyBursts() ? 0 : idle();
    Duration first = Collections.min(List.of(COLD, sizes.warmUp()));
    double cold = warmUp(first);
    double warm = bursts(sizes.small(), rounds);
    rows.add(
        times(
            "time per task of the first %d s, by a warm one".formatted(first.toSeconds()),
            cold,
            warm,
            MAX_COLD_SLOWDOWN));
    if (sizes.large() > 0) {
      String metric =
          "time per task of %d tasks, by that of %d tasks".formatted(sizes.large(), sizes.small());
      double large = bursts(sizes.large(), 1);
      rows.add(times(metric, large, warm, MAX_LARGE_SLOWDOWN));
    }
    if (!sizes.onlyBursts()) {
      alone();
      rest(idleMb);
    }
    return List.copyOf(rows);
  }

  /** Returns the resident memory in MB. */
  private double idle() throws IOException {
    progress.accept("idle for %d s".formatted(2 * sizes.idle().toSeconds()));
    HttpLoad.pause(sizes.idle());
    ServerUsage before = usage();
    long begun = System.nanoTime();
    HttpLoad.pause(sizes.idle());
    ServerUsage used = usage().since(before);
    double percent = 100e9 * used.totalSeconds() / (System.nanoTime() - begun);
    double megabytes = used.residentBytes() / MEGA;
    rows.add(Row.limited(BENCH, "idle processor time", "% of one", percent, MAX_IDLE_PERCENT));
    rows.add(Row.limited(BENCH, "idle memory", "MB", megabytes, MAX_IDLE_MB));
    return megabytes;
  }

  /** Warms up by count, so that a slow system is as warm as a fast one. Returns the first rate. */
  private double warmUp(Duration first) {
    AtomicInteger left = new AtomicInteger(sizes.warmUpTasks());
    HttpLoad.Call counted =
        (connection, client, number) -> {
          server.task().run(connection, client, number);
          left.decrementAndGet();
        };
    double cold = server.load().during("first tasks", counted, first).rate();
    rows.add(
        Row.information(BENCH, "finished, first %d s".formatted(first.toSeconds()), "1/s", cold));
    if (!first.equals(sizes.warmUp())) {
      var _ = server.load().during("warm-up", counted, sizes.warmUp().minus(first));
    }
    if (left.get() > 0) {
      var _ = server.load().count("warm-up", server.task(), left.get());
    }
    return cold;
  }

  /** Returns the median rate. */
  private double bursts(int tasks, int rounds) throws IOException {
    ServerUsage before = usage();
    List<Double> rates = new ArrayList<>();
    for (int round = 1; round <= rounds; round++) {
      String step = "burst %d of %d".formatted(round, rounds);
      rates.add(server.load().count(step, server.task(), tasks).rate());
    }
    ServerUsage used = usage().since(before);
    Samples rate = Samples.of(rates);
    rows.add(Row.information(BENCH, finished(tasks), "1/s", rate.median()));
    if (rounds > 1) {
      rows.addAll(Row.spread(BENCH, finished(tasks), "1/s", rate));
    }
    costs(used, each(tasks), (double) tasks * rounds);
    return rate.median();
  }

  private void costs(ServerUsage used, String each, double tasks) {
    String processor = "processor time " + each;
    double millis = 1_000 * used.totalSeconds() / tasks;
    rows.add(Row.limited(BENCH, processor, "ms", millis, MAX_PROCESSOR_MS));
    used.processorSeconds()
        .forEach(
            (kind, seconds) ->
                rows.add(
                    Row.information(
                        BENCH, processor + ", part of " + kind, "ms", 1_000 * seconds / tasks)));
    double kilobytes = used.diskBytes() / 1_000 / tasks;
    String disk = "written to the disk " + each;
    rows.add(
        kilobytes > 0
            ? Row.limited(BENCH, disk, "KB", kilobytes, MAX_DISK_KB)
            : Row.information(BENCH, disk + ": the folder is on no disk", "left out", 1));
  }

  private void alone() {
    int count = Math.min(sizes.small(), MAX_SINGLE_TASKS);
    Samples millis = server.load().alone("single tasks", server.task(), count).millis();
    rows.add(Row.limited(BENCH, "one task alone", "ms", millis.median(), MAX_SINGLE_MS));
    rows.add(Row.information(BENCH, "one task alone, p99", "ms", millis.percentile(99)));
  }

  private void rest(double idleMb) throws IOException {
    long seconds = sizes.rest().toSeconds();
    progress.accept("resting for %d s".formatted(seconds));
    HttpLoad.pause(sizes.rest());
    rows.add(
        Row.limitedRatio(
            BENCH,
            "memory %d s after the load, by that before it".formatted(seconds),
            new Row.Compared("MB", usage().residentBytes() / MEGA, idleMb),
            MAX_MEMORY_GROWTH));
  }

  private ServerUsage usage() throws IOException {
    return ServerUsage.read(server.processes().get(), server.folder());
  }
}
