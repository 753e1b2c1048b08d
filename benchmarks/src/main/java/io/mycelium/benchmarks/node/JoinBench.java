package io.mycelium.benchmarks.node;

import static io.mycelium.benchmarks.measure.BenchOptions.say;

import io.mycelium.benchmarks.fixture.BareCassandra;
import io.mycelium.benchmarks.fixture.BareStore;
import io.mycelium.benchmarks.fixture.HttpLoad;
import io.mycelium.benchmarks.fixture.LoopbackMachines;
import io.mycelium.benchmarks.measure.BenchOptions;
import io.mycelium.benchmarks.measure.LauncherOption;
import io.mycelium.benchmarks.measure.ProcessUsage;
import io.mycelium.benchmarks.measure.Row;
import io.mycelium.benchmarks.measure.Rows;
import io.mycelium.benchmarks.measure.Samples;
import io.mycelium.distribution.FileTree;
import io.mycelium.persistence.cassandra.CassandraSettings;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** How long a machine takes to join, and what it costs while the fleet is idle. */
@Command(
    name = "join",
    description =
        "Measures joining, and the memory, processor time and traffic of idle machines. Needs Linux and JDK 17.",
    mixinStandardHelpOptions = true)
public final class JoinBench implements Callable<Integer> {
  private static final String BENCH = "join";
  private static final int MAX_NODES = 100;
  private static final int MAX_IDLE_SECONDS = 3_600;
  private static final double MAX_JOIN_SECONDS = 5;
  private static final double MAX_MEMBER_MB = 330;
  private static final double MEGA = 1_000_000;

  @Mixin private final BenchOptions options = new BenchOptions();
  @Mixin private final LauncherOption launchers = new LauncherOption();

  @Option(
      names = "--nodes",
      split = ",",
      paramLabel = "N",
      description = "The sizes at which the growing fleet is measured (default: 3,10,20).")
  private List<Integer> sizes = List.of(3, 10, 20);

  @Option(
      names = "--idle",
      paramLabel = "SECONDS",
      description =
          "How long the fleet settles at each size, and then is measured (default: ${DEFAULT-VALUE}).",
      defaultValue = "60")
  private int idleSeconds;

  @Override
  public Integer call() throws IOException, InterruptedException {
    sizes.forEach(size -> options.require("--nodes", size, 2, MAX_NODES));
    options.require("--idle", idleSeconds, 1, MAX_IDLE_SECONDS);
    return launchers.run(options, (launcher, _, progress) -> measure(launcher, progress));
  }

  private List<Row> measure(Path launcher, PrintWriter progress)
      throws IOException, InterruptedException {
    Path folder = Files.createTempDirectory("mycelium-bench-join");
    say(progress, "starting Cassandra and the founder");
    try (BareStore store =
            BareCassandra.start(
                options.home(), Files.createDirectory(folder.resolve("cassandra")));
        LoopbackMachines machines = new LoopbackMachines(folder, launcher)) {
      machines.found(
          CassandraSettings.read(store.connectionFile()).orElseThrow().address().toString());
      List<Row> rows = new ArrayList<>();
      for (int size : sizes.stream().sorted().distinct().toList()) {
        List<Double> joins = new ArrayList<>();
        while (machines.size() < size) {
          joins.add(machines.join().toMillis() / 1000.0);
          say(
              progress,
              "node %d was ready after %.1f s".formatted(machines.size(), joins.getLast()));
        }
        String at = "%d nodes: ".formatted(size);
        rows.add(
            Row.limited(
                BENCH, at + "join to ready", "s", Samples.of(joins).median(), MAX_JOIN_SECONDS));
        say(progress, "leaving %d nodes idle for %d s".formatted(size, 2 * idleSeconds));
        rows.addAll(idle(at, machines));
        if (size < Collections.max(sizes)) {
          // A larger fleet takes minutes, and may be too much for this machine.
          say(progress, Rows.table(rows));
        }
      }
      return rows;
    } finally {
      FileTree.delete(folder);
    }
  }

  private List<Row> idle(String at, LoopbackMachines machines) throws IOException {
    Duration window = Duration.ofSeconds(idleSeconds);
    HttpLoad.pause(window);
    List<Long> nodes = machines.nodes();
    ProcessUsage before = ProcessUsage.mean(nodes);
    ProcessUsage wardenBefore = ProcessUsage.mean(machines.wardens());
    long begun = System.nanoTime();
    HttpLoad.pause(window);
    ProcessUsage node = ProcessUsage.mean(nodes);
    ProcessUsage warden = ProcessUsage.mean(machines.wardens());
    double seconds = (System.nanoTime() - begun) / 1e9;
    double busy = node.processorSeconds() - before.processorSeconds();
    double compiling = node.compilerSeconds() - before.compilerSeconds();
    double wardenBusy = warden.processorSeconds() - wardenBefore.processorSeconds();
    return List.of(
        Row.limited(
            BENCH,
            at + "resident memory of a node and its warden",
            "MB",
            (node.residentBytes() + warden.residentBytes()) / MEGA,
            MAX_MEMBER_MB),
        Row.information(BENCH, at + "resident memory of a node", "MB", node.residentBytes() / MEGA),
        Row.information(
            BENCH, at + "the same, proportional share", "MB", node.proportionalBytes() / MEGA),
        Row.information(
            BENCH, at + "resident memory of a warden", "MB", warden.residentBytes() / MEGA),
        Row.information(BENCH, at + "processor time of a node", "% of one", 100 * busy / seconds),
        Row.information(
            BENCH,
            at + "the same, without the JIT compiler",
            "% of one",
            100 * (busy - compiling) / seconds),
        Row.information(
            BENCH, at + "processor time of a warden", "% of one", 100 * wardenBusy / seconds),
        Row.information(
            BENCH,
            at + "bytes written by a node",
            "B/s",
            (node.writtenBytes() - before.writtenBytes()) / seconds));
  }
}
