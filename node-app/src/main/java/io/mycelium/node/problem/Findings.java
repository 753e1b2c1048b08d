package io.mycelium.node.problem;

import io.mycelium.fleet.api.Problem;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The findings of one check over time.
 *
 * @param starts of all findings by their ids, also of those in their grace
 * @param listed the problems that have outlasted their grace
 * @param first the time of the first round; null before it
 * @param settled false while a finding in its grace may be older than the first round
 */
record Findings(
    Map<String, Instant> starts, List<Problem> listed, @Nullable Instant first, boolean settled) {
  static final Findings NONE = new Findings(Map.of(), List.of(), null, false);

  /** A start further ahead comes from a wrong clock, and its grace would hide the problem. */
  private static final Duration MAX_SKEW = Duration.ofMinutes(1);

  /** The state after a round. Of several findings with one id, the first counts. */
  Findings after(List<Finding> found, Instant now) {
    Instant began = Objects.requireNonNullElse(first, now);
    Set<String> wasListed = listed.stream().map(Problem::id).collect(Collectors.toSet());
    Map<String, Instant> nextStarts = new HashMap<>();
    List<Problem> nextListed = new ArrayList<>();
    boolean known = true;
    Set<String> kept = new HashSet<>();
    for (Finding each : found) {
      String id = each.problem().id();
      if (each.onlyKeeps()) {
        kept.add(id);
        continue;
      }
      boolean dated = each.dated() && !each.problem().since().isAfter(now.plus(MAX_SKEW));
      Instant start =
          dated
              ? each.problem().since()
              : Collections.min(List.of(starts.getOrDefault(id, now), now));
      if (nextStarts.putIfAbsent(id, start) != null) {
        continue;
      }
      if (each.grace().isZero()
          || wasListed.contains(id)
          || !now.isBefore(start.plus(each.grace()))) {
        nextListed.add(each.problem().from(start));
      } else if (!dated && !start.isAfter(began)) {
        known = false;
      }
    }
    for (Problem each : listed) {
      if (kept.contains(each.id()) && nextStarts.putIfAbsent(each.id(), each.since()) == null) {
        nextListed.add(each);
      }
    }
    return new Findings(nextStarts, nextListed, began, known);
  }
}
