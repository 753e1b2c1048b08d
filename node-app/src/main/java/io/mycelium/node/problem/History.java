package io.mycelium.node.problem;

import io.mycelium.actors.event.EventCodec;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * The events of one entity. An {@code aspect} differs for each function that marks them.
 *
 * @param entity a persistence id
 */
public record History<E>(Onsets onsets, String entity, EventCodec<E> events) {
  private static final int LOOP_CRASHES = 3;
  private static final Duration LOOP_WINDOW = Duration.ofHours(1);
  private static final Duration MIN_QUIET = Duration.ofMinutes(1);

  /** When the problem that these marks describe began. */
  public Optional<Instant> start(String aspect, Function<E, Onsets.Mark> marks) {
    return onsets.of(entity, aspect, events, marks);
  }

  /** The time of the newest event. */
  Optional<Instant> lastEvent() {
    return start("last", _ -> Onsets.Mark.FIRST);
  }

  /**
   * Whether the last three crashes were within an hour. The loop is over when twice the longest
   * interval between the crashes of that hour has passed without another.
   */
  boolean isCrashLoop(String aspect, Function<E, Onsets.Mark> marks, Instant now) {
    List<Instant> crashes = onsets.faults(entity, aspect, events, marks);
    List<Instant> series =
        crashes.stream()
            .takeWhile(time -> time.isAfter(crashes.getFirst().minus(LOOP_WINDOW)))
            .toList();
    Duration quiet = MIN_QUIET;
    for (int at = 1; at < series.size(); at++) {
      Duration interval = Duration.between(series.get(at), series.get(at - 1));
      quiet = Collections.max(List.of(quiet, interval.multipliedBy(2)));
    }
    return series.size() >= LOOP_CRASHES
        && Duration.between(series.getFirst(), now).abs().compareTo(quiet) < 0;
  }
}
