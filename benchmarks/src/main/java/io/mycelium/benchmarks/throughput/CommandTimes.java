package io.mycelium.benchmarks.throughput;

import static io.mycelium.benchmarks.throughput.ThroughputBench.BENCH;

import io.mycelium.benchmarks.fixture.HttpLoad;
import io.mycelium.benchmarks.fixture.LoopbackMachines;
import io.mycelium.benchmarks.measure.Row;
import io.mycelium.benchmarks.measure.Samples;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** How long commands take for a user: each is a process that the launcher starts. */
final class CommandTimes {
  private static final double MAX_COMMAND_SECONDS = 0.5;
  private static final double MAX_UP_SECONDS = 3;

  /** A new node compiles for a while, which would slow the commands down. */
  private static final Duration SETTLE = Duration.ofSeconds(3);

  private CommandTimes() {}

  /** Each round founds a fleet of one node, asks it, and stops it. */
  static List<Row> rows(LoopbackMachines machines, int rounds, Consumer<String> progress)
      throws IOException, InterruptedException {
    progress.accept("one start without timing, which makes a missing start-up cache");
    Path _ = machines.local("--nodes", "1");
    machines.kill();
    List<Double> up = new ArrayList<>();
    List<Double> nodes = new ArrayList<>();
    List<Double> version = new ArrayList<>();
    for (int round = 1; round <= rounds; round++) {
      long begun = System.nanoTime();
      Path data = machines.local("--nodes", "1");
      up.add((System.nanoTime() - begun) / 1e9);
      HttpLoad.pause(SETTLE);
      nodes.add(seconds(machines, "get", "nodes", "--data", data.toString()));
      version.add(seconds(machines, "--version"));
      machines.kill();
      progress.accept(
          "round %d of %d: up %.2f s, get nodes %.2f s, --version %.2f s"
              .formatted(round, rounds, up.getLast(), nodes.getLast(), version.getLast()));
    }
    List<Row> rows = new ArrayList<>();
    rows.addAll(Row.limited(BENCH, "up with one node", "s", Samples.of(up), MAX_UP_SECONDS));
    rows.addAll(Row.limited(BENCH, "get nodes", "s", Samples.of(nodes), MAX_COMMAND_SECONDS));
    rows.addAll(Row.limited(BENCH, "--version", "s", Samples.of(version), MAX_COMMAND_SECONDS));
    return rows;
  }

  private static double seconds(LoopbackMachines machines, String... command)
      throws IOException, InterruptedException {
    long begun = System.nanoTime();
    String _ = machines.run(List.of(command));
    return (System.nanoTime() - begun) / 1e9;
  }
}
