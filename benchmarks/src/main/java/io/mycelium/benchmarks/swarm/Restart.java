package io.mycelium.benchmarks.swarm;

import io.mycelium.benchmarks.measure.Row;
import io.mycelium.benchmarks.measure.Samples;
import io.mycelium.cli.startup.RunFailedException;
import io.mycelium.distribution.FileTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** A node that is killed when it has half of a bundle, and starts again. */
final class Restart {
  private static final Duration LIMIT = Duration.ofMinutes(2);
  private static final double MAX_FETCHED_AGAIN_PERCENT = 1;
  private static final double MAX_READY_MS = 200;

  private static final int SOURCE = 0;
  private static final int FIRST = 1;

  /** The same node after its restart: a ticket is good for one asker, once. */
  private static final int SECOND = 2;

  private static final int HOSTS = 3;

  private Restart() {}

  /**
   * The cost of one restart.
   *
   * @param againPercent the share of the bundle that the node had reported as present and fetched
   *     again
   * @param readyMs from opening the cache until the first chunk was asked for
   */
  private record Cost(double againPercent, double readyMs) {}

  static List<Row> rows(Scenario course, int rounds, String title) throws IOException {
    List<Cost> costs = new ArrayList<>();
    for (int i = 0; i < rounds; i++) {
      costs.add(once(course));
    }
    List<Row> rows = new ArrayList<>();
    rows.addAll(
        Row.limited(
            SwarmBench.BENCH,
            title + ", killed at half: fetched again",
            "%",
            Samples.of(costs.stream().map(Cost::againPercent).toList()),
            MAX_FETCHED_AGAIN_PERCENT));
    rows.addAll(
        Row.limited(
            SwarmBench.BENCH,
            title + ", killed at half: from opening the cache to the first request",
            "ms",
            Samples.of(costs.stream().map(Cost::readyMs).toList()),
            MAX_READY_MS));
    return rows;
  }

  private static Cost once(Scenario course) throws IOException {
    Path folder = Files.createDirectories(course.entrants().folder());
    try (BenchProcess source = peer(course, SOURCE, SOURCE, "--has")) {
      String card = source.ready();
      long had;
      try (BenchProcess killed = peer(course, FIRST, FIRST, "--asks", "0", "--tells")) {
        killed.go(List.of(card, killed.ready()));
        had = killed.awaitBytes(course.bytes() / 2);
      }
      try (BenchProcess again = peer(course, FIRST, SECOND, "--asks", "0")) {
        again.go(List.of(card, again.ready()));
        Map<String, Long> figures = again.done(LIMIT).figures();
        double twice = Math.max(0, had - figures.getOrDefault("resumed", 0L));
        return new Cost(
            100 * twice / course.bytes(), figures.getOrDefault("readyMs", Long.MAX_VALUE));
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new RunFailedException("interrupted", e);
    } finally {
      FileTree.delete(folder);
    }
  }

  /** The JVM of a node that has just started is cold, so it does not warm up here. */
  private static BenchProcess peer(Scenario course, int home, int host, String... role)
      throws IOException {
    Candidates entrants = course.entrants();
    String address = course.hosts().address(host);
    Part part = entrants.coldPeer(entrants.home(home), host, HOSTS, address, List.of(role));
    return course.racers().start(Candidates.OURS, host, part);
  }
}
