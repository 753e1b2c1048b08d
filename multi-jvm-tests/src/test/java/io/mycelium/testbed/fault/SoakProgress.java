package io.mycelium.testbed.fault;

import io.mycelium.testbed.FaultKind;
import java.util.List;
import java.util.Map;

/**
 * What the passed parts of a soak run have done, and what later parts must still find.
 *
 * @param tasks the acknowledged tasks, with the last state that a client was told
 * @param counters the last known values of the {@code RaftCounters}
 */
record SoakProgress(
    long seed, List<Part> parts, Map<String, Long> counters, Map<String, String> tasks) {

  /** The figures of one part. */
  record Part(
      Map<FaultKind, Integer> fired, Map<String, Number> load, Footprint before, Footprint after) {}

  static SoakProgress of(long seed) {
    return new SoakProgress(seed, List.of(), Map.of(), Map.of());
  }

  int faults() {
    return parts.stream().flatMap(part -> part.fired().values().stream()).mapToInt(n -> n).sum();
  }
}
