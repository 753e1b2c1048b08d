package io.mycelium.node.bench.swarm;

import io.mycelium.distribution.Digest;
import io.mycelium.distribution.FileTree;
import io.mycelium.distribution.cache.CacheException;
import io.mycelium.distribution.cache.CacheLimits;
import io.mycelium.distribution.cache.ComponentDiskCache;
import io.mycelium.node.bench.BenchFailedException;
import io.mycelium.node.bench.LargeBundle;
import io.mycelium.node.bench.Row;
import io.mycelium.node.bench.Samples;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;

/**
 * The races of a gate: all entrants in turn, as often as there are rounds, for one bundle on one
 * set of hosts.
 */
final class Course implements AutoCloseable {
  /** In MB/s: no limit but the processors. */
  static final int LOOPBACK = 0;

  /** How many MB/s a link carries each way in most gates that have links. */
  static final int LINK = 25;

  /** The same with dozens of hosts, whose processors would be the limit with faster links. */
  static final int LINK_OF_MANY = 5;

  /** An entrant that took longer races once: it has lost by minutes, and nobody waits for more. */
  private static final double LONG_SECONDS = 120;

  private static final int WARM_UP_MEGABYTES = 16;

  private final Work work;
  private final Hosts hosts;
  private final Entrants entrants;
  private final Map<String, List<Race>> races = new LinkedHashMap<>();
  private final List<Row> missing = new ArrayList<>();
  private int rotten;

  /**
   * What all courses of a run have.
   *
   * @param home the project
   * @param folder where everything is that is made, in memory if there is such a place
   * @param asked whether somebody has asked for these gates
   */
  record Work(Path home, Path folder, int rounds, boolean asked, PrintWriter progress) {
    /** A row about what can't be measured here; what was asked for does not hold then. */
    Row leftOut(String text) {
      return asked
          ? Row.limited(SwarmBench.BENCH, text, "left out", 1, 0)
          : Row.information(SwarmBench.BENCH, text, "left out", 1);
    }
  }

  /**
   * Prepares a bundle and hosts.
   *
   * @param link how many MB/s each host sends and receives, or {@link #LOOPBACK}
   * @param count of the hosts
   */
  Course(Work work, int link, int count, int megabytes) throws IOException {
    this.work = work;
    Path small = work.folder().resolve("small");
    this.entrants =
        new Entrants(
            work.home().resolve("benchmarks/rivals"),
            LargeBundle.create(work.home(), work.folder().resolve("large"), megabytes),
            Files.exists(small)
                ? LargeBundle.open(small)
                : LargeBundle.create(work.home(), small, WARM_UP_MEGABYTES),
            work.folder().resolve("race"));
    this.hosts = link == LOOPBACK ? Hosts.loopback() : Namespaces.create(count, link);
  }

  Work work() {
    return work;
  }

  Entrants entrants() {
    return entrants;
  }

  Hosts hosts() {
    return hosts;
  }

  /** The length of what is brought. */
  long bytes() throws IOException {
    return Files.size(entrants.bundle().file());
  }

  /** Ours and rivals, each in each round unless it takes minutes. */
  void run(int count, List<Entrant> ours, String... rivals) throws IOException {
    run(ours, rival -> entrants.rival(rival, count), rivals);
  }

  /** The same with rivals that are not those of the other gates. */
  void run(List<Entrant> ours, Function<String, Entrant> made, String... rivals)
      throws IOException {
    List<Entrant> all = new ArrayList<>(ours);
    for (String rival : rivals) {
      Optional<String> lacking = Entrants.missing(rival);
      if (lacking.isPresent()) {
        String text = "no %s: install %s".formatted(rival, lacking.get());
        missing.add(Row.information(SwarmBench.BENCH, text, "", 0));
      } else {
        all.add(made.apply(rival));
      }
    }
    for (int round = 1; round <= work.rounds(); round++) {
      for (Entrant entrant : all) {
        List<Race> earlier = races.computeIfAbsent(entrant.name(), _ -> new ArrayList<>());
        if (isOver(earlier)) {
          continue;
        }
        Race race = race(entrant);
        earlier.add(race);
        work.progress()
            .println(
                "round %d of %d: %s, %d MB to %d hosts in %.2f s, %.1f s of processor time"
                    .formatted(
                        round,
                        work.rounds(),
                        entrant.name(),
                        bytes() / 1_000_000,
                        race.seconds().size(),
                        race.last(),
                        race.cpuSeconds()));
        work.progress().flush();
      }
    }
  }

  /** Whether an entrant that raced before need not race again. */
  static boolean isOver(List<Race> earlier) {
    return earlier.stream().anyMatch(race -> race.last() > LONG_SECONDS);
  }

  private Race race(Entrant entrant) throws IOException {
    Path folder = entrants.folder();
    IntStream.range(0, entrant.hosts()).forEach(host -> create(entrants.home(host)));
    try {
      Race race = Race.run(hosts, entrant, folder, bytes());
      if (entrant.name().startsWith(Entrants.OURS)) {
        check(entrant);
      }
      return race;
    } finally {
      FileTree.delete(folder);
    }
  }

  /** Hashes what our nodes have on their disks. */
  private void check(Entrant entrant) throws IOException {
    Digest root = entrants.bundle().verified().manifest().root();
    for (int host = entrant.sources(); host < entrant.hosts(); host++) {
      try (ComponentDiskCache cache =
          new ComponentDiskCache(entrants.home(host), CacheLimits.defaults())) {
        cache.open(root).orElseThrow().verify();
      } catch (CacheException e) {
        work.progress().println(e.getMessage());
        rotten++;
      }
    }
  }

  /** How many of our nodes had bytes on their disks that the manifest does not state. */
  int rotten() {
    return rotten;
  }

  private static void create(Path folder) {
    try {
      Files.createDirectories(folder);
    } catch (IOException e) {
      throw new BenchFailedException("cannot create " + folder, e);
    }
  }

  /** The median of a figure over all rounds of an entrant, if it took part. */
  Optional<Double> median(String entrant, ToDoubleFunction<Race> figure) {
    return rounds(entrant, figure).map(Samples::median);
  }

  /** A figure in all rounds of an entrant, if it took part. */
  Optional<Samples> rounds(String entrant, ToDoubleFunction<Race> figure) {
    return Optional.ofNullable(races.get(entrant))
        .map(run -> Samples.of(run.stream().mapToDouble(figure).boxed().toList()));
  }

  /** Rows about rivals that are not installed. */
  List<Row> missing() {
    return missing;
  }

  @Override
  public void close() throws IOException {
    hosts.close();
    FileTree.delete(entrants.bundle().folder());
  }
}
