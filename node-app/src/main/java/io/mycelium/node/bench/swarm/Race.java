package io.mycelium.node.bench.swarm;

import io.mycelium.node.bench.Samples;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * What came of one race, in which all hosts began at the same moment.
 *
 * @param seconds until each host that wanted the file had all of it, verified
 * @param cpuSeconds the processor time of all processes meanwhile
 * @param sourceBytes what left the first host meanwhile, with headers; 0 where nobody counts
 * @param figures what the hosts counted themselves
 */
record Race(
    List<Double> seconds, double cpuSeconds, long sourceBytes, List<Map<String, Long>> figures) {
  private static final Duration LIMIT = Duration.ofMinutes(10);

  /** Runs one; nothing of it is left running. */
  static Race run(Hosts hosts, Entrant entrant, Path folder) throws IOException {
    List<Racer> racers = new ArrayList<>();
    try {
      for (int i = 0; i < entrant.hosts(); i++) {
        List<String> command = entrant.commands().of(i, hosts.address(i));
        racers.add(
            new Racer(
                "%s on host %d".formatted(entrant.name(), i),
                hosts.command(i, command),
                folder.resolve("host-%d.log".formatted(i))));
      }
      return run(hosts, entrant, racers);
    } finally {
      racers.forEach(Racer::close);
    }
  }

  private static Race run(Hosts hosts, Entrant entrant, List<Racer> racers) {
    List<String> cards = racers.stream().map(Racer::ready).toList();
    racers.forEach(Racer::rest);
    double cpu = racers.stream().mapToDouble(Racer::cpuSeconds).sum();
    long sent = hosts.sentBytes(0);
    List<Racer> eager = racers.subList(entrant.sources(), racers.size());
    long begun = System.nanoTime();
    eager.forEach(racer -> racer.go(cards));
    List<Racer.Done> done = eager.stream().map(racer -> racer.done(LIMIT)).toList();
    return new Race(
        done.stream().map(each -> (each.nanos() - begun) / 1e9).toList(),
        racers.stream().mapToDouble(Racer::cpuSeconds).sum() - cpu,
        hosts.sentBytes(0) - sent,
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
