package io.mycelium.actors.fleet;

import io.mycelium.api.NodeId;
import io.mycelium.runtime.event.StoredWait;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Which nodes are ready for the role of sclerotium, and which of them fit best. */
record Candidates(FleetState state, Observation seen, PromotionSettings settings) {

  /** How good a set of sclerotia is: zones count first, then machines, then dedicated nodes. */
  record Score(long zones, long machines, long dedicated) implements Comparable<Score> {
    private static final Comparator<Score> ORDER =
        Comparator.comparingLong(Score::zones)
            .thenComparingLong(Score::machines)
            .thenComparingLong(Score::dedicated);

    @Override
    public int compareTo(Score other) {
      return ORDER.compare(this, other);
    }
  }

  /** Why a node is not ready; empty if it is. */
  Optional<String> whyNotReady(NodeId node) {
    if (state.node(node).filter(is -> is.standing() == FleetState.Standing.PRESENT).isEmpty()) {
      return Optional.of("it is lost; start it again, unless it was removed");
    }
    if (state.isWorker(node)) {
      return Optional.of(
          "it is a worker; the fleet makes one a member by itself if it lacks a sclerotium and the join token was --promotable, and 'mycelium get problems' says if that fails");
    }
    if (!seen.hears(node)) {
      return Optional.of("the fleet supervisor has no recent report from it; try again");
    }
    Vitals vitals = seen.of(node);
    if (vitals.drained()) {
      return Optional.of("it is drained; run 'mycelium node resume' first");
    }
    if (vitals.uptimeMs() < settings.minUptime().toMillis()) {
      return Optional.of(
          "it has run for %d s, and mycelium.promotion.min-uptime is %d s; wait"
              .formatted(vitals.uptimeMs() / 1000, settings.minUptime().toSeconds()));
    }
    // While a node preloads, its free memory already excludes components not yet listed as loaded.
    boolean loadsTheRole =
        state.sclerotia().contains(node)
            || (state.roles().promotion() != null && state.roles().promotion().node().equals(node));
    return Stream.of(vitals.shortage(), loadsTheRole ? "" : vitals.noRoom())
        .filter(lack -> !lack.isEmpty())
        .findFirst();
  }

  /** The ready rhizomorphs, without those whose last promotion has just failed. */
  Stream<NodeId> ready() {
    List<NodeId> sclerotia = state.sclerotia();
    return seen.heard().keySet().stream()
        .filter(node -> !sclerotia.contains(node) && whyNotReady(node).isEmpty())
        .filter(
            node ->
                !StoredWait.lasts(
                    state.roles().of(node).retryAtMs(), seen.nowMs(), settings.preloadLimit()));
  }

  /** Whether a node may be promoted although no sclerotium is lost. */
  boolean isAvailable(NodeId node) {
    return !has(node, Roles.Preference.EXCUSED)
        && !StoredWait.lasts(state.roles().of(node).restUntilMs(), seen.nowMs(), settings.rest());
  }

  boolean has(NodeId node, Roles.Preference preference) {
    return state.roles().of(node).preference() == preference;
  }

  /** The best of some candidates for the place of a sclerotium, or for a vacancy. */
  Optional<NodeId> best(Stream<NodeId> candidates, @Nullable NodeId replaced) {
    return candidates.max(
        Comparator.comparing(this::isAvailable)
            .thenComparing(node -> score(replaced, node))
            .thenComparingLong(seen::trustIn)
            .thenComparing(node -> !seen.of(node).isPressed())
            .thenComparingLong(node -> seen.of(node).uptimeMs())
            .thenComparing(Comparator.naturalOrder()));
  }

  /** The sclerotium that is missed least if a candidate, or nobody, takes its place. */
  NodeId dispensable(@Nullable NodeId candidate) {
    return state.sclerotia().stream()
        .max(
            Comparator.comparing((NodeId node) -> seen.absent().containsKey(node))
                .thenComparing(node -> !seen.hears(node))
                .thenComparing(node -> !has(node, Roles.Preference.CHOSEN))
                .thenComparing(node -> score(node, candidate))
                .thenComparing(Comparator.naturalOrder()))
        .orElseThrow();
  }

  /** The score of the reporting sclerotia without one node and with another. */
  Score score(@Nullable NodeId without, @Nullable NodeId with) {
    List<NodeId> nodes =
        Stream.concat(state.sclerotia().stream(), Stream.ofNullable(with))
            .filter(node -> seen.hears(node) && !node.equals(without))
            .toList();
    return new Score(
        nodes.stream().map(node -> seen.of(node).zone()).distinct().count(),
        nodes.stream().map(node -> seen.of(node).machine()).distinct().count(),
        nodes.stream().filter(node -> has(node, Roles.Preference.DEDICATED)).count());
  }
}
