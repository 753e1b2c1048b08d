package io.mycelium.node.bench.swarm;

import io.mycelium.node.bench.Samples;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;

/**
 * What came of one race, in which all hosts began at the same moment. Where one is killed, times
 * count from its second beginning and bytes from its first.
 *
 * @param seconds until each host that wanted the file had all of it, verified
 * @param cpuSeconds the processor time of all processes meanwhile
 * @param sourceBytes what left the first host meanwhile, with headers; 0 where nobody counts
 * @param figures what the hosts counted themselves
 */
record Race(
    List<Double> seconds, double cpuSeconds, long sourceBytes, List<Map<String, Long>> figures) {
  private static final Duration LIMIT = Duration.ofMinutes(10);

  /**
   * Runs one; nothing of it is left running.
   *
   * @param bytes the length of the file
   */
  static Race run(Hosts hosts, Entrant entrant, Path folder, long bytes) throws IOException {
    List<Racer> racers = new ArrayList<>();
    try {
      for (int i = 0; i < entrant.hosts(); i++) {
        racers.add(start(hosts, i, entrant.name(), entrant.commands(), folder));
      }
      List<String> cards = racers.stream().map(Racer::ready).toList();
      racers.forEach(Racer::rest);
      touch(folder, bytes * (entrant.hosts() - entrant.sources()));
      long sent = hosts.sentBytes(0);
      Entrant.Commands successor = entrant.successor();
      if (successor != null) {
        try (Racer killed = racers.get(1)) {
          killed.go(cards);
          killed.workUntil("taken half", () -> hosts.sentBytes(0) - sent >= bytes / 2);
        }
        racers.set(1, start(hosts, 1, entrant.name(), successor, folder));
        racers.get(1).ready();
      }
      return run(racers, entrant.sources(), cards, () -> hosts.sentBytes(0) - sent);
    } finally {
      racers.forEach(Racer::close);
    }
  }

  /**
   * Uses the memory once that the race will fill. A virtual machine gets a page from its host at
   * the first use, which takes longer than to write it, and whoever came first would pay for all.
   */
  private static void touch(Path folder, long bytes) throws IOException {
    Path file = folder.resolve("touched");
    byte[] block = new byte[1 << 20];
    try (OutputStream out = Files.newOutputStream(file)) {
      for (long done = 0; done < bytes; done += block.length) {
        out.write(block);
      }
    }
    Files.delete(file);
  }

  private static Racer start(
      Hosts hosts, int host, String name, Entrant.Commands commands, Path folder)
      throws IOException {
    return new Racer(
        "%s on host %d".formatted(name, host),
        hosts.command(host, commands.of(host, hosts.address(host))),
        folder.resolve("host-%d.log".formatted(host)));
  }

  private static Race run(
      List<Racer> racers, int sources, List<String> cards, LongSupplier sourceBytes) {
    double cpu = racers.stream().mapToDouble(Racer::cpuSeconds).sum();
    List<Racer> eager = racers.subList(sources, racers.size());
    long begun = System.nanoTime();
    eager.forEach(racer -> racer.go(cards));
    List<Racer.Done> done = eager.stream().map(racer -> racer.done(LIMIT)).toList();
    return new Race(
        done.stream().map(each -> (each.nanos() - begun) / 1e9).toList(),
        racers.stream().mapToDouble(Racer::cpuSeconds).sum() - cpu,
        sourceBytes.getAsLong(),
        done.stream().map(Racer.Done::figures).toList());
  }

  /** When the last host had everything. */
  double last() {
    return Samples.of(seconds).most();
  }

  /** How much later than the one in the middle the slowest of a hundred is. */
  double spread() {
    List<Double> sorted = seconds.stream().sorted().toList();
    int slowest = (int) Math.ceil(0.99 * sorted.size()) - 1;
    return sorted.get(slowest) / Samples.of(seconds).median();
  }

  /** The largest of a figure. */
  long most(String figure) {
    return IntStream.range(0, figures.size())
        .mapToLong(i -> figures.get(i).getOrDefault(figure, 0L))
        .max()
        .orElse(0);
  }
}
