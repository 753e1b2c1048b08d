package io.mycelium.benchmarks.scale;

import java.util.Comparator;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/** Counts by kind, and the seconds in which they arose. */
record Tally(Map<Kind, Double> counts, double seconds) {
  private static final int SHOWN_KINDS = 12;
  private static final int SHOWN_CHARACTERS = 110;

  /** The kinds of cost that are counted. */
  enum Measure {
    MESSAGES("messages"),
    STATEMENTS("statements"),
    FEED_READS("feed reads"),
    LOST_ROUNDS("lost Paxos rounds");

    final String label;

    Measure(String label) {
      this.label = label;
    }
  }

  /** A part of a measure, such as the messages of one class. */
  record Kind(Measure measure, String name) {}

  /** The counts at one moment. */
  static Tally of(Map<String, Long> messages, CountedStore.Work work, double seconds) {
    Map<Kind, Double> counts = new HashMap<>();
    messages.forEach((name, n) -> counts.put(new Kind(Measure.MESSAGES, name), (double) n));
    work.statements()
        .forEach((text, n) -> counts.put(new Kind(Measure.STATEMENTS, text), (double) n));
    counts.put(new Kind(Measure.FEED_READS, ""), (double) work.feedReads());
    counts.put(new Kind(Measure.LOST_ROUNDS, ""), (double) work.lostRounds());
    return new Tally(counts, seconds);
  }

  /** The counts since an earlier tally. */
  Tally since(Tally earlier) {
    return new Tally(minus(earlier, 1), seconds - earlier.seconds);
  }

  /** Without what an idle fleet would have added in the same time. */
  Tally beyond(Tally idle) {
    return new Tally(minus(idle, seconds / idle.seconds), seconds);
  }

  private Map<Kind, Double> minus(Tally other, double times) {
    Map<Kind, Double> left = new HashMap<>(counts);
    other.counts.forEach((kind, count) -> left.merge(kind, -times * count, Double::sum));
    return left;
  }

  /** The sum of a measure; 0 if the idle fleet happened to do more. */
  double total(Measure measure) {
    return Math.max(
        0,
        counts.entrySet().stream()
            .filter(each -> each.getKey().measure() == measure)
            .mapToDouble(Map.Entry::getValue)
            .sum());
  }

  /** The largest kinds of a measure, divided by a number, each on a line. */
  String largest(Measure measure, double divisor) {
    return counts.entrySet().stream()
        .filter(each -> each.getKey().measure() == measure)
        .sorted(Map.Entry.comparingByValue(Comparator.reverseOrder()))
        .limit(SHOWN_KINDS)
        .map(
            each ->
                String.format(
                    Locale.ROOT,
                    "%n%8.2f  %." + SHOWN_CHARACTERS + "s",
                    each.getValue() / divisor,
                    each.getKey().name()))
        .collect(Collectors.joining());
  }
}
