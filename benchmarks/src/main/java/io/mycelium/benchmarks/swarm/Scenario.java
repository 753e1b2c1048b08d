package io.mycelium.benchmarks.swarm;

import io.mycelium.benchmarks.fixture.LargeBundle;
import io.mycelium.benchmarks.measure.Row;
import io.mycelium.benchmarks.measure.Samples;
import io.mycelium.cli.startup.RunFailedException;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.FileTree;
import io.mycelium.distribution.cache.CacheException;
import io.mycelium.distribution.cache.CacheLimits;
import io.mycelium.distribution.cache.ComponentDiskCache;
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
final class Scenario implements AutoCloseable {
  /** In MB/s: no limit but the processors. */
  static final int LOOPBACK = 0;

  /** How many MB/s a link carries each way in most gates that have links. */
  static final int LINK = 25;

  /** The rate with dozens of hosts, whose processors would be the limit with faster links. */
  static final int LINK_OF_MANY = 5;

  /** An entrant that took longer races once: it has lost by minutes, and nobody waits for more. */
  private static final double LONG_SECONDS = 120;

  private static final int WARM_UPS_PER_ROUND = 4;
  private static final long WARM_UP_BYTES = 2_000_000_000;
  private static final double WARM_UP_SECONDS = 90;

  private final Work work;
  private final Hosts hosts;
  private final BenchProcesses racers;
  private final Candidates entrants;
  private final Map<String, List<Race>> races = new LinkedHashMap<>();
  private final List<Row> missing = new ArrayList<>();
  private final List<Race> warmUps = new ArrayList<>();
  private int rotten;

  /**
   * The settings that all scenarios of a run share.
   *
   * @param home the project
   * @param folder the folder for all generated files, in memory if possible
   * @param asked whether these gates were requested explicitly
   */
  record Work(Path home, Path folder, int rounds, boolean asked, PrintWriter progress) {
    /** A row for a figure that can't be measured here; it fails if its gate was requested. */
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
  Scenario(Work work, int link, int count, int megabytes) throws IOException {
    this.work = work;
    this.entrants =
        new Candidates(
            work.home().resolve("benchmarks/baselines"),
            LargeBundle.create(work.home(), work.folder().resolve("large"), megabytes),
            work.folder().resolve("race"));
    this.hosts = link == LOOPBACK ? Hosts.loopback() : Namespaces.create(count, link);
    this.racers = new BenchProcesses(hosts, work.folder());
  }

  Work work() {
    return work;
  }

  Candidates entrants() {
    return entrants;
  }

  BenchProcesses racers() {
    return racers;
  }

  Hosts hosts() {
    return hosts;
  }

  /** The length of the transferred content. */
  long bytes() throws IOException {
    return Files.size(entrants.bundle().file());
  }

  /** Runs our candidates and the rivals, each in every round unless it takes minutes. */
  void run(int count, List<Candidate> ours, String... rivals) throws IOException {
    run(ours, rival -> entrants.rival(rival, count), rivals);
  }

  /** Runs with rivals other than those of the other gates. */
  void run(List<Candidate> ours, Function<String, Candidate> made, String... rivals)
      throws IOException {
    List<Candidate> all = new ArrayList<>(ours);
    for (String rival : rivals) {
      Optional<String> lacking = Candidates.missing(rival);
      if (lacking.isPresent()) {
        String text = "no %s: install %s".formatted(rival, lacking.get());
        missing.add(Row.information(SwarmBench.BENCH, text, "", 0));
      } else {
        all.add(made.apply(rival));
      }
    }
    // A killed host has a new JVM anyway. Of the other candidates, the first runs on the most
    // hosts.
    if (ours.getFirst().successor() == null) {
      warmUp(ours.getFirst());
    }
    for (int round = 1; round <= work.rounds(); round++) {
      for (Candidate entrant : all) {
        List<Race> earlier = races.computeIfAbsent(entrant.name(), _ -> new ArrayList<>());
        if (isOver(earlier)) {
          continue;
        }
        earlier.add(race(entrant, "round %d of %d".formatted(round, work.rounds())));
      }
    }
  }

  /** Races that do not count, in which our JVMs compile what the rounds will use. */
  private void warmUp(Candidate entrant) throws IOException {
    while (wantsWarmUp(warmUps, work.rounds(), bytes())) {
      warmUps.add(race(entrant, "warm-up " + (warmUps.size() + 1)));
    }
  }

  /** Few long races are enough: compiling is a small part of them. */
  static boolean wantsWarmUp(List<Race> earlier, int rounds, long bytes) {
    return earlier.size() < WARM_UPS_PER_ROUND * rounds
        && earlier.size() * bytes < WARM_UP_BYTES
        && earlier.stream().mapToDouble(Race::last).sum() < WARM_UP_SECONDS;
  }

  /** The race of our JVMs when they had just started, if they stayed for more. */
  Optional<Race> first() {
    return warmUps.stream().findFirst();
  }

  /** Whether an entrant that raced before need not race again. */
  static boolean isOver(List<Race> earlier) {
    return earlier.stream().anyMatch(race -> race.last() > LONG_SECONDS);
  }

  private Race race(Candidate entrant, String title) throws IOException {
    Path folder = entrants.folder();
    IntStream.range(0, entrant.hosts()).forEach(host -> create(entrants.home(host)));
    try {
      Race race = Race.run(this, entrant);
      work.progress()
          .println(
              "%s: %s, %d MB to %d hosts in %.2f s, %.1f s of CPU time"
                  .formatted(
                      title,
                      entrant.name(),
                      bytes() / 1_000_000,
                      race.seconds().size(),
                      race.last(),
                      race.cpuSeconds()));
      work.progress().flush();
      if (entrant.successor() == null && race.most("resumed") > 0) {
        throw new RunFailedException(
            "a node had %d bytes before its download started".formatted(race.most("resumed")));
      }
      if (entrant.name().startsWith(Candidates.OURS)) {
        check(entrant);
      }
      return race;
    } finally {
      FileTree.delete(folder);
    }
  }

  /** Hashes the files on our nodes' disks. */
  private void check(Candidate entrant) throws IOException {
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
      throw new RunFailedException("cannot create " + folder, e);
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
    racers.close();
    hosts.close();
    FileTree.delete(entrants.bundle().folder());
  }
}
