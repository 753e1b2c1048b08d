package io.mycelium.benchmarks.node;

import com.fasterxml.jackson.databind.node.TextNode;
import io.mycelium.benchmarks.fixture.HttpLoad;
import io.mycelium.benchmarks.fixture.LoopbackMachines;
import io.mycelium.benchmarks.measure.ProcessUsage;
import io.mycelium.benchmarks.measure.Row;
import io.mycelium.benchmarks.measure.Samples;
import io.mycelium.benchmarks.throughput.JobsBench;
import io.mycelium.cli.startup.EmptyBundle;
import io.mycelium.cli.startup.RunFailedException;
import io.mycelium.fleet.routes.JobsApi.TaskTemplate;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The steps of {@link WorkersBench}, on one fleet. */
final class WorkersRun {
  /** The number of real workers, and of the hosted ones that the job is compared on. */
  static final int FEW = 3;

  private static final String BENCH = "workers";
  private static final double MAX_JOIN_SECONDS = 4;
  private static final double MAX_WORKER_MB = 200;
  private static final double MAX_WORKER_PERCENT = 0.7;
  private static final double MAX_WORKER_BYTES_PER_SECOND = 200;
  private static final double MAX_METERED_MB_A_MONTH = 300;
  private static final double MAX_MEMBER_PERCENT = 15;
  private static final double MAX_HEAP_KB = 100;
  private static final double MAX_RETURN_SECONDS = 60;
  private static final double MIN_RATE = 0.8;

  /** Placement considers a worker for a lease and 3 s after its last session. */
  private static final Duration FORGOTTEN = Duration.ofSeconds(17);

  private static final Pattern HEAP_TOTAL = Pattern.compile("Total\\s+\\d+\\s+(\\d+)");
  private static final Pattern TRAFFIC = Pattern.compile("bytes_(?:sent|received):(\\d+)");
  private static final Pattern SEGMENTS = Pattern.compile(" segs_(?:in|out):(\\d+)");

  /** The headers of IPv4 and of TCP with time stamps, which a provider bills too. */
  private static final int HEADER_BYTES = 52;

  private static final Duration MONTH = Duration.ofDays(30);

  private final WorkersFounder founder;
  private final LoopbackMachines machines;
  private final Sizes sizes;
  private final Consumer<String> progress;
  private final List<Row> rows = new ArrayList<>();

  /** The options of the run. */
  record Sizes(int workers, Duration idle, int items, int rounds, List<Step> skipped) {}

  /** The TCP payload of some connections in both directions, and their packets. */
  private record Traffic(long bytes, long segments) {
    Traffic since(Traffic before) {
      return new Traffic(bytes - before.bytes, segments - before.segments);
    }

    double monthlyMb(double seconds) {
      return (bytes + segments * HEADER_BYTES) / seconds * MONTH.toSeconds() / 1e6;
    }
  }

  /** The steps that a run can leave out, in their order. */
  enum Step {
    IDLE,
    RESIDENT,
    RESTART,
    JOB
  }

  WorkersRun(
      WorkersFounder founder, LoopbackMachines machines, Sizes sizes, Consumer<String> progress) {
    this.founder = founder;
    this.machines = machines;
    this.sizes = sizes;
    this.progress = progress;
  }

  /** Runs all steps. */
  List<Row> measure() throws IOException, InterruptedException {
    List<Double> joins = new ArrayList<>();
    while (joins.size() < FEW) {
      joins.add(
          machines.joinWorker("mycelium.link.metered = " + joins.isEmpty()).toMillis() / 1000.0);
    }
    limited("join --worker to ready", "s", Samples.of(joins).median(), MAX_JOIN_SECONDS);
    double heapBefore = liveHeapBytes();
    try (HostedWorkers hosted = new HostedWorkers(founder.directory(), founder.member())) {
      timed(
          "all hosted workers join",
          () -> {
            hosted.add(sizes.workers());
            founder.awaitNodes(1 + FEW + sizes.workers());
          });
      timed("get nodes", founder::nodesUp);
      if (has(Step.IDLE)) {
        idle();
        double heapKb = (liveHeapBytes() - heapBefore) / sizes.workers() / 1000;
        limited("member: heap for each idle worker", "KB", heapKb, MAX_HEAP_KB);
      }
      if (has(Step.RESIDENT)) {
        roll("a resident runs on all", WorkersFounder.VERSIONS.getFirst());
        roll("the resident is updated on all", WorkersFounder.VERSIONS.getLast());
      }
      shown("leases ended before the restart", "workers", hosted.takeRestarts());
      if (has(Step.RESTART)) {
        restart(hosted);
      }
      if (has(Step.JOB)) {
        jobs(hosted);
      }
    }
    return rows;
  }

  private boolean has(Step step) {
    return !sizes.skipped().contains(step);
  }

  private void idle() throws IOException, InterruptedException {
    List<Long> member = machines.nodes().subList(0, 1);
    List<Long> workers =
        Stream.concat(machines.nodes().stream().skip(1), machines.wardens().stream().skip(1))
            .toList();
    List<Long> metered = machines.nodes().subList(1, 2);
    List<Long> others = machines.nodes().subList(2, 1 + FEW);
    List<Long> hosted = List.of(ProcessHandle.current().pid());
    HttpLoad.pause(sizes.idle());
    Traffic meteredBefore = traffic(metered);
    Traffic othersBefore = traffic(others);
    long begun = System.nanoTime();
    ProcessUsage memberBefore = ProcessUsage.mean(member);
    double hostedBefore = ProcessUsage.mean(hosted).processorSeconds();
    ProcessUsage workerBefore = ProcessUsage.mean(workers);
    HttpLoad.pause(sizes.idle());
    Traffic ofMetered = traffic(metered).since(meteredBefore);
    Traffic ofOthers = traffic(others).since(othersBefore);
    double seconds = secondsSince(begun);
    ProcessUsage memberAfter = ProcessUsage.mean(member);
    ProcessUsage worker = ProcessUsage.mean(workers);
    double hostedBusy = ProcessUsage.mean(hosted).processorSeconds() - hostedBefore;
    // The mean is that of a process, and a worker has two.
    limited("idle worker: resident memory", "MB", 2 * worker.residentBytes() / 1e6, MAX_WORKER_MB);
    shown("idle worker: proportional share", "MB", 2 * worker.proportionalBytes() / 1e6);
    processor("idle worker", workerBefore, worker, 200 / seconds, MAX_WORKER_PERCENT);
    limited(
        "idle worker: traffic",
        "B/s",
        ofOthers.bytes() / seconds / others.size(),
        MAX_WORKER_BYTES_PER_SECOND);
    shown("idle worker: traffic a month", "MB", ofOthers.monthlyMb(seconds) / others.size());
    limited(
        "idle worker: the same on a metered link",
        "MB",
        ofMetered.monthlyMb(seconds),
        MAX_METERED_MB_A_MONTH);
    processor("member", memberBefore, memberAfter, 100 / seconds, MAX_MEMBER_PERCENT);
    shown("all hosted workers: processor time", "% of one", 100 * hostedBusy / seconds);
  }

  private void processor(
      String of, ProcessUsage before, ProcessUsage after, double percentPerSecond, double limit) {
    double busy = after.processorSeconds() - before.processorSeconds();
    double compiling = after.compilerSeconds() - before.compilerSeconds();
    limited(of + ": processor time", "% of one", busy * percentPerSecond, limit);
    shown(
        of + ": the same, without the JIT compiler",
        "% of one",
        (busy - compiling) * percentPerSecond);
  }

  private void roll(String metric, String version) {
    timed(
        metric,
        () -> {
          founder.setResident(version);
          founder.awaitResident(version, sizes.workers());
        });
  }

  private void restart(HostedWorkers hosted) {
    ProcessHandle member = ProcessHandle.of(machines.nodes().getFirst()).orElseThrow();
    int _ = hosted.takeStarts();
    long killed = System.nanoTime();
    member.destroyForcibly();
    hosted.awaitSessions(killed, sizes.workers() - 1, WorkersFounder.LIMIT);
    shown("first back after the member's restart", "s", secondsSince(killed));
    hosted.awaitSessions(killed, 0, WorkersFounder.LIMIT);
    founder.awaitNodes(1 + FEW + sizes.workers());
    limited("all back after the member's restart", "s", secondsSince(killed), MAX_RETURN_SECONDS);
    shown("leases ended by the restart", "workers", hosted.takeRestarts());
    if (has(Step.RESIDENT)) {
      founder.awaitResident(WorkersFounder.VERSIONS.getLast(), sizes.workers());
      hosted.awaitAttempts();
      shown("the resident is back on all", "s", secondsSince(killed));
      limited("attempts repeated after the restart", "attempts", hosted.takeStarts(), 0);
    }
  }

  /** The few workers go last, so that they find the warmer member. */
  private void jobs(HostedWorkers hosted) throws InterruptedException {
    if (has(Step.RESIDENT)) {
      timed("the resident is removed", founder::removeResident);
    }
    double many = rate("many");
    shown("items a second on all hosted workers", "1/s", many);
    shown("workers that ran an item", "workers", (double) hosted.takeUsed());
    hosted.keep(FEW);
    HttpLoad.pause(FORGOTTEN);
    founder.awaitNodes(1 + FEW + FEW);
    double few = rate("few");
    shown("items a second on three", "1/s", few);
    add(
        Row.limitedRatio(
            BENCH,
            "time per item, by that on three",
            new Row.Compared("ms", 1_000 / many, 1_000 / few),
            1 / MIN_RATE));
  }

  /** Round 0 warms up. */
  private double rate(String name) {
    TaskTemplate task =
        new TaskTemplate(
            EmptyBundle.COMPONENT,
            "*",
            EmptyBundle.OPERATION,
            null,
            null,
            Map.of("zone", TextNode.valueOf(HostedWorker.ZONE)),
            List.of());
    List<Double> rates = new ArrayList<>();
    for (int round = 0; round <= sizes.rounds(); round++) {
      rates.add(
          JobsBench.job(
              founder.client().jobs(), name + "-" + round, task, sizes.items(), progress));
    }
    return Samples.of(rates.subList(1, rates.size())).median();
  }

  /** The member's heap after a full collection. */
  private double liveHeapBytes() throws IOException, InterruptedException {
    String jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
    String classes = output(jcmd, machines.nodes().getFirst().toString(), "GC.class_histogram");
    return (double) sum(HEAP_TOTAL, classes);
  }

  /** The traffic of the open TCP connections of these processes, but for that with wardens. */
  private static Traffic traffic(List<Long> pids) throws IOException, InterruptedException {
    String lines =
        output(
                "ss",
                "--tcp",
                "--info",
                "--numeric",
                "--processes",
                "--oneline",
                "dst",
                LoopbackMachines.FOUNDER)
            .lines()
            .filter(line -> pids.stream().anyMatch(pid -> line.contains("pid=" + pid + ",")))
            .collect(Collectors.joining("\n"));
    return new Traffic(sum(TRAFFIC, lines), sum(SEGMENTS, lines));
  }

  private static long sum(Pattern numbers, String text) {
    return numbers.matcher(text).results().mapToLong(it -> Long.parseLong(it.group(1))).sum();
  }

  private static String output(String... command) throws IOException, InterruptedException {
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    if (process.waitFor() != 0) {
      throw new RunFailedException("'%s' failed: %s".formatted(String.join(" ", command), output));
    }
    return output;
  }

  private static double secondsSince(long nanos) {
    return (System.nanoTime() - nanos) / 1e9;
  }

  private void timed(String metric, Runnable step) {
    long begun = System.nanoTime();
    step.run();
    shown(metric, "s", secondsSince(begun));
  }

  private void shown(String metric, String unit, double value) {
    add(Row.information(BENCH, metric, unit, value));
  }

  private void limited(String metric, String unit, double value, double limit) {
    add(Row.limited(BENCH, metric, unit, value, limit));
  }

  private void add(Row row) {
    rows.add(row);
    progress.accept("%s: %s %s".formatted(row.metric(), row.value(), row.unit()));
  }
}
