package io.mycelium.benchmarks.swarm;

import io.mycelium.benchmarks.measure.Samples;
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
 * The result of one race, in which all hosts began at the same moment. If a host is killed, times
 * count from its second start and bytes from its first.
 *
 * @param seconds until each host that wanted the file had all of it, verified
 * @param cpuSeconds the processor time of all processes meanwhile
 * @param sourceBytes the bytes that the first host sent meanwhile, with headers; 0 if they are not
 *     counted
 * @param figures the hosts' own counters
 */
record Race(
    List<Double> seconds, double cpuSeconds, long sourceBytes, List<Map<String, Long>> figures) {
  private static final Duration LIMIT = Duration.ofMinutes(10);

  /** Runs a race; none of its processes is busy afterwards. */
  static Race run(Scenario course, Candidate entrant) throws IOException {
    Hosts hosts = course.hosts();
    long bytes = course.bytes();
    List<BenchProcess> racers = new ArrayList<>();
    try {
      for (int i = 0; i < entrant.hosts(); i++) {
        racers.add(
            course.racers().start(entrant.name(), i, entrant.commands().of(i, hosts.address(i))));
      }
      List<String> cards = racers.stream().map(BenchProcess::ready).toList();
      BenchProcess.rest(racers);
      touch(course.entrants().folder(), bytes * (entrant.hosts() - entrant.sources()));
      long sent = hosts.sentBytes(0);
      Candidate.Commands successor = entrant.successor();
      if (successor != null) {
        try (BenchProcess killed = racers.get(1)) {
          killed.go(cards);
          killed.workUntil("taken half", () -> hosts.sentBytes(0) - sent >= bytes / 2);
        }
        racers.set(1, course.racers().start(entrant.name(), 1, successor.of(1, hosts.address(1))));
        racers.get(1).ready();
      }
      Race race = run(racers, entrant.sources(), cards, () -> hosts.sentBytes(0) - sent);
      course.racers().dismiss(racers);
      return race;
    } catch (IOException | RuntimeException e) {
      racers.forEach(BenchProcess::close);
      throw e;
    }
  }

  /**
   * Touches the memory that the race will fill. A virtual machine gets each page from its host at
   * the first use, which takes longer than writing it, so the first entrant would pay for all.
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

  private static Race run(
      List<BenchProcess> racers, int sources, List<String> cards, LongSupplier sourceBytes) {
    double cpu = racers.stream().mapToDouble(BenchProcess::cpuSeconds).sum();
    List<BenchProcess> eager = racers.subList(sources, racers.size());
    long begun = System.nanoTime();
    eager.forEach(racer -> racer.go(cards));
    List<BenchProcess.Done> done = eager.stream().map(racer -> racer.done(LIMIT)).toList();
    return new Race(
        done.stream().map(each -> (each.nanos() - begun) / 1e9).toList(),
        racers.stream().mapToDouble(BenchProcess::cpuSeconds).sum() - cpu,
        sourceBytes.getAsLong(),
        done.stream().map(BenchProcess.Done::figures).toList());
  }

  /** When the last host had everything. */
  double last() {
    return Samples.of(seconds).most();
  }

  /** The ratio of the hosts' 99th percentile to their median. */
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
