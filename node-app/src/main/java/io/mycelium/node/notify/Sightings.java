package io.mycelium.node.notify;

import io.mycelium.fleet.api.Problem;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * The times at which this member saw each problem, and the rule that turns them into notices. Times
 * are those of a monotonic clock, so a step of the wall clock neither begins nor ends a problem.
 */
record Sightings(Map<String, Seen> byId) {
  static final Sightings NONE = new Sightings(Map.of());

  /** A problem begins when it is seen again this long after its first sighting. */
  static final Duration HOLD = Duration.ofSeconds(10);

  /** A sighting that has not led to a notice counts for so long. */
  private static final Duration MEMORY = Duration.ofMinutes(5);

  /** How long a problem must stay away to end, by the number of its recurrences. */
  private static final List<Duration> QUIET =
      List.of(
          Duration.ofSeconds(30),
          Duration.ofMinutes(2),
          Duration.ofMinutes(15),
          Duration.ofHours(1));

  /** The first and the last sighting of a problem. */
  record Seen(Duration first, Duration last) {}

  /**
   * The sightings after one more list.
   *
   * @param complete whether a problem that the list lacks is really absent
   */
  Sightings after(
      List<Problem> listed, boolean complete, Map<String, Told.Open> open, Duration now) {
    Map<String, Seen> next = new HashMap<>(byId);
    next.entrySet()
        .removeIf(
            seen ->
                !open.containsKey(seen.getKey()) && hasPassed(MEMORY, seen.getValue().last(), now));
    Stream.concat(
            listed.stream().map(Problem::id),
            open.keySet().stream().filter(id -> !complete || !byId.containsKey(id)))
        .forEach(
            id -> next.merge(id, new Seen(now, now), (before, _) -> new Seen(before.first(), now)));
    return new Sightings(next);
  }

  /** The beginnings and ends that are due, given the list that {@link #after} has just had. */
  List<Notice> due(List<Problem> listed, Map<String, Told.Open> open, Duration now, Instant time) {
    return Stream.concat(
            listed.stream()
                .filter(problem -> !open.containsKey(problem.id()))
                .filter(problem -> hasPassed(HOLD, seen(problem).first(), now))
                .map(problem -> Notice.of(Notice.BEGAN, problem, time)),
            open.values().stream()
                .filter(
                    told ->
                        hasPassed(
                            QUIET.get(Math.min(told.recurrences(), QUIET.size() - 1)),
                            seen(told.problem()).last(),
                            now))
                .map(told -> Notice.of(Notice.ENDED, told.problem(), time)))
        .toList();
  }

  private Seen seen(Problem problem) {
    return Objects.requireNonNull(byId.get(problem.id()));
  }

  private static boolean hasPassed(Duration span, Duration since, Duration now) {
    return now.minus(since).compareTo(span) >= 0;
  }
}
