package io.mycelium.benchmarks.infrastructure;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.benchmarks.infrastructure.QemuMigration.Times;
import io.mycelium.benchmarks.measure.BenchOptions;
import io.mycelium.benchmarks.measure.Row;
import io.mycelium.benchmarks.measure.Row.Compared;
import io.mycelium.benchmarks.measure.Samples;
import io.mycelium.cli.startup.RunFailedException;
import io.mycelium.distribution.FileTree;
import io.mycelium.testbed.Fleet;
import io.mycelium.testbed.FleetException;
import io.mycelium.testbed.FleetNode;
import io.mycelium.testbed.FleetPlan;
import io.mycelium.testbed.TaskOrder;
import io.mycelium.testbed.Waiting;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * Finding dirty pages, migration, failover and the cost of replication, on three nodes of this
 * machine. The guest runs under TCG and rewrites 4 of its 128 MiB without pause.
 */
@Command(
    name = "vm",
    description = "Measures the migration, failover and replication of a virtual machine.",
    mixinStandardHelpOptions = true)
public final class VmBench implements Callable<Integer> {
  static final int MEMORY_MIB = 128;
  static final String KERNEL_ARGUMENTS = "console=ttyS0 quiet bare=1 dirty=4";

  private static final String BENCH = "vm";
  private static final String SETTINGS = "mycelium.configuration.vm-manager.";

  @Mixin private final BenchOptions options = new BenchOptions();

  @Option(
      names = "--guest",
      paramLabel = "DIR",
      description = "The output of scripts/build-test-guest (default: build/test-guest).")
  private @Nullable Path guestFolder;

  private final List<Row> rows = new ArrayList<>();

  @Override
  public Integer call() throws IOException, InterruptedException {
    return options.run(this::measure);
  }

  /** Whether a console shows that the guest has booted and is past its first sweeps. */
  static boolean hasSwept(String console) {
    return console.lines().filter(line -> line.startsWith("sweep ")).count() >= 5;
  }

  private List<Row> measure(int rounds, PrintWriter progress) throws IOException {
    System.setProperty("mycelium.home", options.home().toString());
    Path guest = requireGuest();
    Path memory =
        Files.createDirectory(Path.of("/dev/shm/mycelium-bench-" + ProcessHandle.current().pid()));
    try {
      progress.printf("migrating with QEMU alone%n").flush();
      List<Times> baseline;
      try (QemuMigration qemu = new QemuMigration(guest, memory)) {
        baseline = qemu.measure(rounds);
      }
      progress.printf("starting three nodes%n").flush();
      Fleet fleet =
          FleetPlan.aFleet()
              .withSetting(SETTINGS + "image-folders", "\"" + guest + "\"")
              .withSetting(SETTINGS + "memory-folder", "\"" + memory + "\"")
              .publishing("distributed-ram", "1h")
              .publishing("vm-manager", "1h")
              .start();
      try (fleet) {
        progress.printf("the logs are in %s until the run has succeeded%n", fleet.work()).flush();
        fleet.nodes().forEach(VmBench::awaitRelease);
        BenchMachine plain = new BenchMachine(fleet, "plain", 0);
        double speed = median(repeat(rounds, "speed", progress, plain::sweepsPerSecond), it -> it);
        migrations(repeat(rounds, "migration", progress, plain::migrate), baseline);
        plain.stop();
        trackers(fleet);
        replicated(fleet, speed, median(baseline, Times::totalMs), rounds, progress);
      }
      fleet.delete();
      return rows;
    } catch (FleetException e) {
      throw new RunFailedException(String.valueOf(e.getMessage()), e);
    } finally {
      FileTree.delete(memory);
    }
  }

  private static void awaitRelease(FleetNode node) {
    Waiting.awaitTrue(
        "the release of vm-manager on " + node,
        Waiting.LIMIT,
        () -> node.api().get("/v1/components/vm-manager").body().at("/facts/latest").isTextual());
  }

  private Path requireGuest() {
    if (Stream.of(System.getenv("PATH").split(":"))
        .noneMatch(folder -> Files.isExecutable(Path.of(folder, "qemu-system-x86_64")))) {
      throw new RunFailedException("qemu-system-x86_64 is missing: install qemu-system-x86");
    }
    Path guest = guestFolder == null ? options.home().resolve("build/test-guest") : guestFolder;
    if (!Files.exists(guest.resolve("vmlinuz")) || !Files.exists(guest.resolve("initrd"))) {
      throw new RunFailedException(
          "%s has no guest: run scripts/build-test-guest %s".formatted(guest, guest));
    }
    return guest.toAbsolutePath();
  }

  private void trackers(Fleet fleet) {
    JsonNode times =
        fleet
            .tasks()
            .run(TaskOrder.running("distributed-ram", "measure").on(fleet.nodes().getFirst()));
    if (times.has("pagemapScanMs")) {
      double scan = times.path("pagemapScanMs").asDouble();
      rows.add(Row.limited(BENCH, "dirty pages of 128 MiB by PAGEMAP_SCAN", "ms", scan, 0.5));
    } else {
      rows.add(Row.information(BENCH, "no PAGEMAP_SCAN: install Linux 6.7", "left out", 0));
    }
    // 60 % of the memory bandwidth is 1 / 0.6 of the time that reading takes.
    var hashing =
        new Compared("ms", times.path("hashSweepMs").asDouble(), times.path("readMs").asDouble());
    rows.add(Row.limitedRatio(BENCH, "dirty pages by hashing, beside reading", hashing, 1.667));
  }

  private void migrations(List<JsonNode> results, List<Times> qemu) {
    List<JsonNode> ours = results.stream().filter(it -> it.has("total-ms")).toList();
    if (ours.isEmpty()) {
      throw new RunFailedException("no migration has reported its times: " + results);
    }
    rows.add(Row.information(BENCH, "migrations that reported times", "rounds", ours.size()));
    double total = median(qemu, Times::totalMs);
    var whole = new Compared("ms", median(ours, it -> it.path("total-ms").asDouble()), total);
    rows.add(Row.limitedRatio(BENCH, "migration in total, beside QEMU's own", whole, 3));
    double transfer = median(ours, it -> it.path("transfer-ms").asDouble());
    rows.add(Row.beside(BENCH, "migration once the target's task runs", "ms", transfer, total));
    double pause = median(ours, it -> it.path("pause-ms").asDouble());
    rows.add(Row.limited(BENCH, "pause of a migration", "ms", pause, 100));
    rows.add(Row.information(BENCH, "pause of QEMU's own", "ms", median(qemu, Times::pauseMs)));
  }

  private void replicated(
      Fleet fleet, double plainSpeed, double qemuMs, int rounds, PrintWriter progress) {
    BenchMachine machine = new BenchMachine(fleet, "replicated", 1);
    machine.awaitReplica();
    long firstEpoch = machine.epoch();
    long start = System.nanoTime();
    double speed =
        median(repeat(rounds, "replicated speed", progress, machine::sweepsPerSecond), it -> it);
    double epochs = (double) (machine.epoch() - firstEpoch);
    double rate = epochs * 1e9 / (double) (System.nanoTime() - start);
    rows.add(Row.beside(BENCH, "speed with a replica, beside none", "sweeps/s", speed, plainSpeed));
    rows.add(Row.limited(BENCH, "slowdown by a replica", "%", 100 - 100 * speed / plainSpeed, 15));
    rows.add(Row.information(BENCH, "epochs reached, of 10 wanted", "1/s", rate));
    List<JsonNode> moves =
        repeat(rounds, "migration to the replica", progress, machine::migrateToReplica);
    var moved =
        new Compared("ms", median(moves, it -> it.path("total-ms").asDouble(Double.NaN)), qemuMs);
    rows.add(Row.limitedRatio(BENCH, "migration to a replica, beside QEMU's own", moved, 1));
    Supplier<Double> failOver =
        () -> {
          fleet.heal();
          return machine.failOver();
        };
    double seconds = median(repeat(rounds, "failover", progress, failOver), it -> it);
    rows.add(Row.limited(BENCH, "failover after kill -9", "s", seconds, 4));
  }

  private static <T> List<T> repeat(
      int rounds, String what, PrintWriter progress, Supplier<T> one) {
    List<T> results = new ArrayList<>();
    for (int round = 1; round <= rounds; round++) {
      results.add(one.get());
      progress.printf("%s, round %d of %d: %s%n", what, round, rounds, results.getLast()).flush();
    }
    return results;
  }

  private static <T> double median(List<T> results, ToDoubleFunction<T> figure) {
    return Samples.of(results.stream().mapToDouble(figure)).median();
  }
}
