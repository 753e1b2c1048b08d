package io.mycelium.benchmarks.swarm;

import static io.mycelium.benchmarks.swarm.Candidates.ARIA;
import static io.mycelium.benchmarks.swarm.Candidates.CURL;
import static io.mycelium.benchmarks.swarm.Candidates.HASH;
import static io.mycelium.benchmarks.swarm.Candidates.LIARS;
import static io.mycelium.benchmarks.swarm.Candidates.OURS;
import static io.mycelium.benchmarks.swarm.Candidates.RESUMING_TORRENT;
import static io.mycelium.benchmarks.swarm.Candidates.TORRENT;
import static io.mycelium.benchmarks.swarm.Candidates.TREE;
import static io.mycelium.benchmarks.swarm.Candidates.TUNED_TORRENT;
import static io.mycelium.benchmarks.swarm.SwarmBench.BENCH;

import io.mycelium.benchmarks.measure.Row;
import io.mycelium.benchmarks.measure.Samples;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;

/** Runs the races of each gate and compares them. */
final class SwarmRows {
  private static final double MAX_BY_TORRENT = 1 / 2.5;
  private static final double MAX_BY_ARIA = 1 / 5.0;
  private static final double MAX_CPU_BY_TUNED_TORRENT = 0.5;
  private static final double MAX_SOURCE_COPIES = 1.15;
  private static final double MAX_COLD_COPIES = 1.2;
  private static final double MAX_SPREAD = 1.3;
  private static final double MAX_BY_HONEST = 1.3;
  private static final double MAX_BY_BEST_DELTA = 1.1;
  private static final double MAX_BY_CASYNC = 1 / 3.0;
  private static final int MAX_BAD_OF_ONE = 2;
  private static final int HONEST_TO_LIARS = 4;
  private static final double GIB = 1 << 30;

  /** How long the link of B8 takes for a file: rivals record their progress each second. */
  private static final int KILLED_SECONDS = 10;

  private final Scenario course;
  private final String title;
  private final List<Row> rows;

  private SwarmRows(Scenario course, String title) {
    this.course = course;
    this.title = title;
    this.rows = new ArrayList<>(course.missing());
  }

  /** One figure of a race, as rows name it. */
  private record Figure(String metric, String unit, ToDoubleFunction<Race> of) {
    static final Figure LAST = new Figure("the last has it", "s", Race::last);

    /** Near 100 the processors that all hosts share were the limit, and not the links. */
    static final Figure BUSY =
        new Figure(
            "processors busy",
            "%",
            race ->
                100 * race.cpuSeconds() / race.last() / Runtime.getRuntime().availableProcessors());
  }

  private double ours(Figure figure) {
    return course.median(OURS, figure.of()).orElseThrow();
  }

  /** Our figure divided by that of another entrant; without that the limit can't be judged. */
  private SwarmRows by(String other, Figure figure, double limit) {
    String metric = "%s: %s, by %s".formatted(title, figure.metric(), other);
    rows.add(
        course
            .median(other, figure.of())
            .map(theirs -> new Row.Compared(figure.unit(), ours(figure), theirs))
            .map(compared -> Row.limitedRatio(BENCH, metric, compared, limit))
            .orElseGet(() -> course.work().leftOut(metric + ", which is not installed")));
    return spread(OURS, figure);
  }

  /** The range of an entrant's rounds, once for each figure. */
  private SwarmRows spread(String entrant, Figure figure) {
    String metric = "%s: %s, %s".formatted(title, figure.metric(), entrant);
    Samples rounds = course.rounds(entrant, figure.of()).orElseThrow();
    Row.spread(BENCH, metric, figure.unit(), rounds).stream()
        .filter(row -> !rows.contains(row))
        .forEach(rows::add);
    return this;
  }

  /** The figures of other entrants, for information. */
  private SwarmRows beside(Figure figure, String... others) {
    for (String other : others) {
      course
          .median(other, figure.of())
          .map(
              theirs ->
                  Row.information(
                      BENCH,
                      "%s: %s, %s".formatted(title, figure.metric(), other),
                      figure.unit(),
                      theirs))
          .ifPresent(rows::add);
    }
    return this;
  }

  /** Our figures in JVMs that had just started, for information. */
  private SwarmRows cold(Figure figure) {
    String metric = "%s: %s, ours in new JVMs".formatted(title, figure.metric());
    double value = figure.of().applyAsDouble(course.first().orElseThrow());
    rows.add(Row.information(BENCH, metric, figure.unit(), value));
    return this;
  }

  private SwarmRows limited(Figure figure, double limit) {
    rows.addAll(
        Row.limited(
            BENCH,
            "%s: %s".formatted(title, figure.metric()),
            figure.unit(),
            course.rounds(OURS, figure.of()).orElseThrow(),
            limit));
    return this;
  }

  private SwarmRows withoutBadBytes() {
    rows.add(Row.limited(BENCH, title + ": nodes with bad bytes on disk", "", course.rotten(), 0));
    return this;
  }

  static List<Row> toOne(Scenario.Work work, int peers, int megabytes) throws IOException {
    try (Scenario course = new Scenario(work, Scenario.LOOPBACK, peers + 1, megabytes)) {
      course.run(peers + 1, List.of(course.entrants().swarm(peers + 1)), TORRENT, ARIA, HASH);
      return new SwarmRows(course, "B1 %d MB to %d".formatted(megabytes, peers))
          .by(TORRENT, Figure.LAST, MAX_BY_TORRENT)
          .by(ARIA, Figure.LAST, MAX_BY_ARIA)
          .beside(Figure.LAST, HASH)
          .cold(Figure.LAST)
          .rows;
    }
  }

  static List<Row> processorTime(Scenario.Work work, int peers, int megabytes) throws IOException {
    try (Scenario course = new Scenario(work, Scenario.LOOPBACK, peers + 1, megabytes)) {
      course.run(peers + 1, List.of(course.entrants().swarm(peers + 1)), TORRENT, TUNED_TORRENT);
      double delivered = peers * course.bytes() / GIB;
      Figure cpu =
          new Figure("processor time for a GiB", "s", race -> race.cpuSeconds() / delivered);
      return new SwarmRows(course, "B2 %d MB to %d".formatted(megabytes, peers))
          .by(TUNED_TORRENT, cpu, MAX_CPU_BY_TUNED_TORRENT)
          .cold(cpu)
          .beside(cpu, TORRENT)
          .beside(Figure.LAST, OURS, TUNED_TORRENT, TORRENT)
          .rows;
    }
  }

  static List<Row> overLinks(Scenario.Work work, int peers, int megabytes) throws IOException {
    try (Scenario course = new Scenario(work, Scenario.LINK, peers + 1, megabytes)) {
      course.run(peers + 1, List.of(course.entrants().swarm(peers + 1)), TORRENT, CURL);
      double bound = course.bytes() / 1e6 / Scenario.LINK;
      Figure last = new Figure("the last has it, by the bound", "", race -> race.last() / bound);
      long bytes = course.bytes();
      Figure copies =
          new Figure(
              "copies that left the source", "", race -> (double) race.sourceBytes() / bytes);
      return new SwarmRows(course, "B3 %d MB to %d".formatted(megabytes, peers))
          .limited(last, 1 / efficiency(megabytes))
          .cold(last)
          .beside(last, TORRENT, CURL)
          .beside(Figure.BUSY, OURS, TORRENT)
          .titled("B4 %d MB to %d".formatted(megabytes, peers))
          .limited(copies, MAX_SOURCE_COPIES)
          .cold(copies)
          .beside(copies, TORRENT, CURL)
          .rows;
    }
  }

  private SwarmRows titled(String next) {
    SwarmRows more = new SwarmRows(course, next);
    more.rows.clear();
    more.rows.addAll(rows);
    return more;
  }

  /** The part of the bound that is to be reached: a small file has hardly begun when it ends. */
  private static double efficiency(int megabytes) {
    if (megabytes < 256) {
      return 0.7;
    }
    return megabytes < 512 ? 0.85 : 0.9;
  }

  static List<Row> coldNodes(Scenario.Work work, int peers, int megabytes) throws IOException {
    try (Scenario course = new Scenario(work, Scenario.LINK, peers + 1, megabytes)) {
      if (Candidates.missing(CURL).isEmpty()) {
        course.run(
            peers + 1, List.of(course.entrants().coldSwarm(peers + 1, course.hosts())), CURL);
      } else {
        return List.of(work.leftOut("B5 left out: install nginx and curl"));
      }
      long bytes = course.bytes();
      Figure copies =
          new Figure(
              "copies that left the source", "", race -> (double) race.sourceBytes() / bytes);
      return new SwarmRows(course, "B5 %d MB to %d cold nodes".formatted(megabytes, peers))
          .limited(copies, MAX_COLD_COPIES)
          .cold(copies)
          .beside(copies, CURL)
          .beside(Figure.LAST, OURS, CURL)
          .rows;
    }
  }

  static List<Row> manyNodes(Scenario.Work work, int peers, int megabytes) throws IOException {
    try (Scenario course = new Scenario(work, Scenario.LINK_OF_MANY, peers + 1, megabytes)) {
      Candidates entrants = course.entrants();
      course.run(peers + 1, List.of(entrants.swarm(peers + 1), entrants.tree(peers + 1)), CURL);
      Figure spread = new Figure("the slowest of 100 by the median", "", Race::spread);
      return new SwarmRows(course, "B6 %d MB to %d".formatted(megabytes, peers))
          .limited(spread, MAX_SPREAD)
          .beside(spread, TREE, CURL)
          .beside(Figure.BUSY, OURS, TREE)
          .by(TREE, Figure.LAST, 1)
          .by(CURL, Figure.LAST, 1)
          .cold(Figure.LAST)
          .rows;
    }
  }

  static List<Row> liars(Scenario.Work work, int peers, int megabytes) throws IOException {
    int liars = Math.max(1, peers / HONEST_TO_LIARS);
    int hosts = peers + liars + 1;
    try (Scenario course = new Scenario(work, Scenario.LINK, hosts, megabytes)) {
      Candidates entrants = course.entrants();
      course.run(hosts, List.of(entrants.swarmWithLiars(hosts, liars), entrants.swarm(peers + 1)));
      SwarmRows rows =
          new SwarmRows(course, "B7 %d MB to %d, %d liars".formatted(megabytes, peers, liars))
              .withoutBadBytes();
      double honest = rows.ours(Figure.LAST);
      double lied = course.median(LIARS, Race::last).orElseThrow();
      rows.rows.add(
          Row.limitedRatio(
              BENCH,
              rows.title + ": the last has it, by the same without liars",
              new Row.Compared("s", lied, honest),
              MAX_BY_HONEST));
      var _ = rows.spread(OURS, Figure.LAST).spread(LIARS, Figure.LAST);
      rows.rows.add(
          Row.limited(
              BENCH,
              rows.title + ": bad chunks that one liar gave one node, most",
              "",
              course.rounds(LIARS, race -> race.most("badOfOne")).orElseThrow().most(),
              MAX_BAD_OF_ONE));
      return rows.rows;
    }
  }

  static List<Row> newVersion(Scenario.Work work, int megabytes) throws IOException {
    Optional<String> lacking = Candidates.missing(DeltaCandidates.CASYNC);
    if (lacking.isPresent()) {
      return List.of(work.leftOut("B9 left out: install " + lacking.get()));
    }
    String[] rivals = {
      DeltaCandidates.ZSYNC, DeltaCandidates.ZCHUNK, DeltaCandidates.CASYNC, DeltaCandidates.RSYNC
    };
    try (Scenario course = new Scenario(work, Scenario.LINK, DeltaCandidates.HOSTS, megabytes)) {
      DeltaCandidates entrants = DeltaCandidates.of(course, work.home(), megabytes);
      course.run(List.of(entrants.ours()), entrants::rival, rivals);
      Figure sent = new Figure("left the server", "MB", race -> race.sourceBytes() / 1e6);
      String best =
          Stream.of(rivals)
              .filter(rival -> course.median(rival, sent.of()).isPresent())
              .min(Comparator.comparing(rival -> course.median(rival, sent.of()).orElseThrow()))
              .orElseThrow();
      return new SwarmRows(course, "B9 %d MB, 1 %% edited".formatted(megabytes))
          .by(best, sent, MAX_BY_BEST_DELTA)
          .beside(sent, rivals)
          .by(DeltaCandidates.CASYNC, Figure.LAST, MAX_BY_CASYNC)
          .cold(Figure.LAST)
          .beside(Figure.LAST, rivals)
          .rows;
    }
  }

  static List<Row> killed(Scenario.Work work, int megabytes) throws IOException {
    String title = "B8 %d MB".formatted(megabytes);
    List<Row> rows = new ArrayList<>();
    try (Scenario course = new Scenario(work, Scenario.LOOPBACK, 2, megabytes)) {
      rows.addAll(Restart.rows(course, work.rounds(), title));
    }
    Optional<String> refusal = Namespaces.refusal();
    if (refusal.isPresent()) {
      rows.add(Row.information(BENCH, "B8 has no rivals: " + refusal.get(), "left out", 1));
    } else if (work.asked()) {
      rows.addAll(killedOverALink(work, megabytes, title + " over a link, killed at half"));
    }
    return rows;
  }

  /** Rivals don't say what they fetch again, so the link counts it. */
  private static List<Row> killedOverALink(Scenario.Work work, int megabytes, String title)
      throws IOException {
    String[] rivals = {TORRENT, RESUMING_TORRENT, ARIA};
    try (Scenario course =
        new Scenario(work, Math.ceilDiv(megabytes, KILLED_SECONDS), 2, megabytes)) {
      Candidates entrants = course.entrants();
      course.run(List.of(entrants.killedPair()), name -> entrants.rival(name, 2).killed(), rivals);
      long bytes = course.bytes();
      Figure more =
          new Figure("sent beyond one copy", "%", race -> 100.0 * race.sourceBytes() / bytes - 100);
      Figure rest = new Figure("from the restart to the end", "s", Race::last);
      return new SwarmRows(course, title)
          .withoutBadBytes()
          .beside(more, OURS)
          .beside(more, rivals)
          .beside(rest, OURS)
          .beside(rest, rivals)
          .rows;
    }
  }
}
