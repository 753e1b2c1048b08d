package io.mycelium.benchmarks.component;

import io.mycelium.api.TaskId;
import io.mycelium.benchmarks.measure.BenchOptions;
import io.mycelium.benchmarks.measure.Row;
import io.mycelium.benchmarks.measure.Samples;
import io.mycelium.cli.startup.EmptyBundle;
import io.mycelium.cli.startup.RunFailedException;
import io.mycelium.distribution.Deadline;
import io.mycelium.distribution.FileTree;
import io.mycelium.runtime.AttemptSpec;
import io.mycelium.runtime.LoadException;
import io.mycelium.runtime.LoadRequest;
import io.mycelium.runtime.LoadedSlot;
import io.mycelium.runtime.RunningTask;
import io.mycelium.runtime.TaskOutcome;
import io.mycelium.runtime.layer.ComponentRuntime;
import io.mycelium.runtime.wasm.WasmLimits;
import io.mycelium.runtime.wasm.WasmTier;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.DoubleStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** The latency of a component while another one in the same isolation tier misbehaves. */
@Command(
    name = "neighbour",
    description = "Measures a component's latency while another component misbehaves.",
    mixinStandardHelpOptions = true)
public final class NeighbourBench implements Callable<Integer> {
  private static final String BENCH = "neighbour";
  private static final double MAX_TIMES_QUIET = 5;
  private static final double MAX_EXTRA_CALL_MICROS = 1_000;
  private static final double MAX_EXTRA_WAIT_MICROS = 500_000;
  private static final int WARM_UP_CALLS = 5_000;
  private static final Duration QUIET = Duration.ofMillis(250);
  private static final Duration DISTURBED = Duration.ofSeconds(1);
  private static final Duration PAUSE = Duration.ofNanos(200_000);
  private static final Duration UNLOAD_LIMIT = Duration.ofSeconds(30);

  @Mixin private final BenchOptions options = new BenchOptions();

  @FunctionalInterface
  private interface Loader {
    LoadedSlot load(LoadRequest request) throws InterruptedException;
  }

  private record Tier(String name, Loader loader, EmptyBundle bundle, Path folder) {
    LoadedSlot neighbour() throws InterruptedException {
      return loader.load(bundle.load("neighbour", folder));
    }

    LoadedSlot offender(Misbehaviour kind) throws IOException, InterruptedException {
      LoadRequest request = bundle.load("offender", folder);
      return loader.load(
          name.equals("wasm") ? kind.inWasm(request, folder) : kind.inJava(request, folder));
    }
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    return options.run(this::measure);
  }

  private List<Row> measure(int rounds, PrintWriter progress)
      throws IOException, InterruptedException {
    EmptyBundle empty = EmptyBundle.in(options.home());
    Path folder = Files.createTempDirectory("mycelium-bench");
    try (ComponentRuntime layers = ComponentRuntime.create(UnloadCycles.LIMITS);
        ExecutorService answers = Executors.newVirtualThreadPerTaskExecutor()) {
      Loader processes = TiersBench.processes(folder, layers.services(), answers)::load;
      Loader wasm = new WasmTier(layers, WasmLimits.DEFAULTS, InstantSource.system())::load;
      List<Row> rows = new ArrayList<>();
      for (Tier tier :
          List.of(
              new Tier("layer", layers::load, empty, folder),
              new Tier("process", processes, empty, folder),
              new Tier("wasm", wasm, EmptyBundle.wasm(options.home()), folder))) {
        rows.addAll(rows(tier, rounds));
        progress.println(tier.name() + ": done");
        progress.flush();
      }
      return rows;
    } catch (LoadException e) {
      throw new RunFailedException(String.valueOf(e.getMessage()), e);
    } finally {
      FileTree.delete(folder);
    }
  }

  private static List<Row> rows(Tier tier, int rounds) throws IOException, InterruptedException {
    List<Row> rows = new ArrayList<>();
    LoadedSlot neighbour = tier.neighbour();
    try {
      for (int i = 0; i < WARM_UP_CALLS; i++) {
        succeed(start(neighbour, EmptyBundle.OPERATION));
      }
      for (Misbehaviour kind : Misbehaviour.values()) {
        rows.addAll(rows(tier, kind, neighbour, rounds));
      }
      return rows;
    } finally {
      neighbour.unload(UNLOAD_LIMIT).join();
    }
  }

  private static List<Row> rows(Tier tier, Misbehaviour kind, LoadedSlot neighbour, int rounds)
      throws IOException, InterruptedException {
    List<Double> quiet = new ArrayList<>();
    List<Double> calls = new ArrayList<>();
    List<Double> waits = new ArrayList<>();
    for (int round = 0; round < rounds; round++) {
      quiet.add(callMicros(neighbour, QUIET, () -> {}).median());
      Samples disturbed = disturbedMicros(neighbour, tier.offender(kind), kind.operation);
      calls.add(disturbed.median());
      waits.add(disturbed.medianRemaining());
    }
    String title = "%s, %s: ".formatted(tier.name(), kind.operation);
    double baseline = Samples.of(quiet).median();
    List<Row> rows = new ArrayList<>();
    rows.addAll(rows(title + "median call", calls, baseline, MAX_EXTRA_CALL_MICROS));
    rows.addAll(rows(title + "median wait", waits, baseline, MAX_EXTRA_WAIT_MICROS));
    return rows;
  }

  private static List<Row> rows(String metric, List<Double> rounds, double quiet, double extra) {
    Samples micros = Samples.of(rounds);
    Row.Compared compared = new Row.Compared("us", micros.median(), quiet);
    return List.of(
        Row.limitedRatio(BENCH, metric, compared, MAX_TIMES_QUIET + extra / quiet),
        Row.information(BENCH, metric + ", slowest round", "us", micros.most()));
  }

  /** Times the neighbour's calls while the offender runs tasks, then unloads the offender. */
  private static Samples disturbedMicros(
      LoadedSlot neighbour, LoadedSlot offender, String operation) {
    try {
      AtomicReference<RunningTask> task = new AtomicReference<>(start(offender, operation));
      return callMicros(
          neighbour,
          DISTURBED,
          () -> {
            if (task.get().result().isDone()) {
              succeed(task.getAndSet(start(offender, operation)));
            }
          });
    } finally {
      offender.unload(UNLOAD_LIMIT).join();
    }
  }

  private static Samples callMicros(LoadedSlot slot, Duration window, Runnable betweenCalls) {
    DoubleStream.Builder micros = DoubleStream.builder();
    long end = System.nanoTime() + window.toNanos();
    do {
      long begun = System.nanoTime();
      succeed(start(slot, EmptyBundle.OPERATION));
      micros.add((System.nanoTime() - begun) / 1e3);
      betweenCalls.run();
      Deadline.pauseUnlessInterrupted(PAUSE);
    } while (System.nanoTime() - end < 0);
    return Samples.of(micros.build());
  }

  private static RunningTask start(LoadedSlot slot, String operation) {
    return slot.run(AttemptSpec.of(new TaskId("bench"), 1, operation, new byte[0]));
  }

  private static void succeed(RunningTask task) {
    TaskOutcome outcome = task.outcome().join();
    if (!(outcome instanceof TaskOutcome.Succeeded)) {
      throw new RunFailedException("a task did not succeed: " + outcome);
    }
  }
}
