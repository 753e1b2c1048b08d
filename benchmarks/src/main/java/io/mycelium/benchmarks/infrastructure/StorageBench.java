package io.mycelium.benchmarks.infrastructure;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.benchmarks.measure.BenchOptions;
import io.mycelium.benchmarks.measure.Row;
import io.mycelium.benchmarks.measure.Row.Compared;
import io.mycelium.benchmarks.measure.Samples;
import io.mycelium.cli.startup.RunFailedException;
import io.mycelium.testbed.Fleet;
import io.mycelium.testbed.FleetException;
import io.mycelium.testbed.FleetNode;
import io.mycelium.testbed.FleetPlan;
import io.mycelium.testbed.Waiting;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import java.util.stream.DoubleStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Sequential writes and a rebuild of a volume with two replicas, on two nodes of this machine. */
@Command(
    name = "storage",
    description = "Measures writes to a replicated volume beside bare NBD, and its rebuild.",
    mixinStandardHelpOptions = true)
public final class StorageBench implements Callable<Integer> {
  private static final String BENCH = "storage";
  private static final int SIZE_MIB = 512;
  private static final int CHANGES = 256;
  private static final int CHANGE_BYTES = 64 << 10;

  @Mixin private final BenchOptions options = new BenchOptions();

  @Override
  public Integer call() throws IOException, InterruptedException {
    return options.run(this::measure);
  }

  private List<Row> measure(int rounds, PrintWriter progress)
      throws IOException, InterruptedException {
    System.setProperty("mycelium.home", options.home().toString());
    run("qemu-img --version");
    run("qemu-storage-daemon --version");
    progress.printf("starting two nodes%n").flush();
    try {
      Fleet fleet = FleetPlan.aFleet().withNodes(2).publishing("storage-management", "1h").start();
      List<Row> rows = new ArrayList<>();
      try (fleet) {
        double bare = bare(fleet.work(), rounds, progress);
        double single = seconds(create(fleet, "single", 1), rounds, progress);
        fleet.verbs().done("volume", "delete", "single");
        String address = create(fleet, "double", 2);
        double both = seconds(address, rounds, progress);
        rows.add(
            Row.beside(BENCH, "writes, one copy", "MiB/s", SIZE_MIB / single, SIZE_MIB / bare));
        rows.add(
            Row.beside(BENCH, "writes, two copies", "MiB/s", SIZE_MIB / both, SIZE_MIB / bare));
        rows.add(
            Row.limitedRatio(
                BENCH,
                "time for two copies, beside bare NBD",
                new Compared("s", both, bare),
                2.22));
        progress.printf("rebuilding%n").flush();
        rows.add(rebuild(fleet, address));
      }
      fleet.delete();
      return rows;
    } catch (FleetException e) {
      throw new RunFailedException(String.valueOf(e.getMessage()), e);
    }
  }

  private static String create(Fleet fleet, String name, int replicas) {
    String line =
        "volume create %s --size %dMiB --replicas %d --on node-1"
            .formatted(name, SIZE_MIB, replicas);
    fleet.verbs().done(line.split(" ", -1));
    return find(
        "(nbd\\+unix:\\S+)", fleet.verbs().done("volume", "address", name, "--on", "node-1"));
  }

  /** The same daemon exports a file on the same disk. */
  private static double bare(Path folder, int rounds, PrintWriter progress)
      throws IOException, InterruptedException {
    try (var file = new RandomAccessFile(folder.resolve("bare.raw").toFile(), "rw")) {
      file.setLength((long) SIZE_MIB << 20);
    }
    Path socket = Files.createTempDirectory("bare-nbd").resolve("socket");
    Process daemon =
        new ProcessBuilder(
                "qemu-storage-daemon",
                "--blockdev=driver=file,node-name=bare,filename=bare.raw",
                "--nbd-server=addr.type=unix,addr.path=" + socket,
                "--export=type=nbd,id=bare,node-name=bare,writable=on",
                "--pidfile=bare.pid")
            .directory(folder.toFile())
            .inheritIO()
            .start();
    try {
      Waiting.awaitTrue(
          "the daemon", Waiting.LIMIT, () -> Files.exists(folder.resolve("bare.pid")));
      return seconds("nbd+unix:///bare?socket=" + socket, rounds, progress);
    } finally {
      daemon.destroyForcibly().waitFor();
      Files.deleteIfExists(socket);
      Files.delete(socket.getParent());
    }
  }

  /** The median time to write everything, with the final flush, after one round to warm up. */
  private static double seconds(String address, int rounds, PrintWriter progress)
      throws IOException, InterruptedException {
    DoubleStream.Builder times = DoubleStream.builder();
    for (int round = 0; round <= rounds; round++) {
      long start = System.nanoTime();
      run(
          "qemu-img bench -w -f raw -s 256K -d 8 -c %d --pattern %d %s"
              .formatted(SIZE_MIB * 4, round % 100 + 1, address));
      double seconds = (double) (System.nanoTime() - start) / 1e9;
      progress.printf("%s, round %d of %d: %.2f s%n", address, round, rounds, seconds).flush();
      if (round > 0) {
        times.add(seconds);
      }
    }
    return Samples.of(times.build()).median();
  }

  private static Row rebuild(Fleet fleet, String address) throws IOException, InterruptedException {
    FleetNode replica = fleet.node("node-2").hold().kill();
    run(
        "qemu-img bench -w -f raw -s %d -S %dM -c %d --pattern 255 %s"
            .formatted(CHANGE_BYTES, SIZE_MIB / CHANGES, CHANGES, address));
    replica.release();
    JsonNode volume =
        Waiting.awaitPresent(
            "the rebuild",
            Waiting.LIMIT,
            () ->
                Optional.of(
                        fleet
                            .node("node-1")
                            .api()
                            .get("/components/storage-management/volumes")
                            .body()
                            .at("/items/0"))
                    .filter(it -> it.path("state").asText().equals("healthy")));
    double moved = Long.parseLong(find("(\\d+) bytes", volume.path("detail").asText()));
    var kibibytes = new Compared("KiB", moved / 1024, CHANGES * CHANGE_BYTES / 1024.0);
    return Row.limitedRatio(BENCH, "moved by a rebuild, beside the changed bytes", kibibytes, 1.2);
  }

  private static String find(String pattern, String text) {
    return Pattern.compile(pattern)
        .matcher(text)
        .results()
        .findFirst()
        .orElseThrow(() -> new RunFailedException("'%s' is not in: %s".formatted(pattern, text)))
        .group(1);
  }

  private static void run(String line) throws InterruptedException {
    try {
      Process process = new ProcessBuilder(line.split(" ", -1)).redirectErrorStream(true).start();
      String output = new String(process.getInputStream().readAllBytes(), UTF_8);
      if (process.waitFor() != 0) {
        throw new RunFailedException("'%s' has failed: %s".formatted(line, output));
      }
    } catch (IOException e) {
      throw new RunFailedException(
          "'%s' can't run: install qemu-utils and qemu-system-common".formatted(line), e);
    }
  }
}
