package io.mycelium.actors.fleet;

import io.mycelium.actors.fleet.FleetEvent.PromotionStarted;
import io.mycelium.actors.fleet.Roles.Preference;
import io.mycelium.actors.node.NodeKind;
import io.mycelium.api.ComponentId;
import io.mycelium.api.NodeId;
import io.mycelium.runtime.event.StoredWait;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The rules for automatic promotions and demotions, and for the end of a promotion. */
final class RoleDecisions {
  /** The longest stored reason of a reverted promotion, in characters. */
  static final int MAX_FAILURE_LENGTH = 400;

  private final FleetState state;
  private final Observation seen;
  private final PromotionSettings settings;
  private final Candidates candidates;

  RoleDecisions(FleetState state, Observation seen, PromotionSettings settings) {
    this.state = state;
    this.seen = seen;
    this.settings = settings;
    this.candidates = new Candidates(state, seen, settings);
  }

  /** The next step towards the configured sclerotia; at most one role changes at a time. */
  List<FleetEvent> next() {
    PromotionStarted promotion = state.roles().promotion();
    Optional<FleetEvent> step =
        promotion == null
            ? surplus().or(this::loss).or(this::vacancy).or(this::improvement)
            : obstacle(promotion).map(reason -> reverted(promotion, reason));
    return step.stream().toList();
  }

  /** Ends a promotion whose components are loaded: grants the role, or reverts on an obstacle. */
  List<FleetEvent> preloaded(
      PromotionStarted promotion, List<String> loaded, List<ComponentId> skipped) {
    Optional<String> obstacle =
        obstacle(promotion).or(() -> candidates.whyNotReady(promotion.node()));
    if (obstacle.isPresent()) {
      return List.of(reverted(promotion, obstacle.get()));
    }
    List<FleetEvent> events = new ArrayList<>();
    events.add(new FleetEvent.PromotionPreloaded(promotion.node(), loaded, skipped));
    long term = state.term() + 1;
    NodeId replaced = promotion.replaces();
    if (replaced != null) {
      // A lost dedicated sclerotium stays dedicated if an operator only chose its replacement.
      RoleReason reason =
          promotion.reason() == RoleReason.PROMOTION_REQUESTED
                  && seen.absent().containsKey(replaced)
              ? RoleReason.LOSS
              : promotion.reason();
      long restUntilMs =
          reason == RoleReason.PRESSURE ? seen.nowMs() + settings.rest().toMillis() : 0;
      events.add(
          new FleetEvent.SclerotiumDemoted(
              replaced, term, reason, promotion.detail(), restUntilMs));
      term++;
    }
    events.add(
        new FleetEvent.SclerotiumPromoted(
            promotion.node(), term, promotion.kind(), replaced, promotion.reason()));
    return events;
  }

  FleetEvent reverted(PromotionStarted promotion, String reason) {
    // A candidate that was merely not needed gets no backoff: it may be needed again at once.
    long waitMs = isNeedless(promotion) ? 0 : settings.preloadLimit().toMillis();
    return new FleetEvent.PromotionReverted(
        promotion.node(),
        reason.codePoints().count() <= MAX_FAILURE_LENGTH
            ? reason
            : reason.substring(0, reason.offsetByCodePoints(0, MAX_FAILURE_LENGTH)),
        seen.nowMs() + waitMs);
  }

  FleetEvent start(NodeId node, @Nullable NodeId replaces, RoleReason reason, String detail) {
    return start(node, replaces, reason, detail, candidates.has(node, Preference.DEDICATED));
  }

  FleetEvent start(
      NodeId node, @Nullable NodeId replaces, RoleReason reason, String detail, boolean dedicated) {
    return new PromotionStarted(
        node,
        state.node(node).orElseThrow().incarnation(),
        state.term() + 1,
        dedicated ? NodeKind.DEDICATED_SCLEROTIUM : NodeKind.DYNAMIC_SCLEROTIUM,
        replaces,
        reason,
        detail,
        seen.nowMs() + settings.preloadLimit().toMillis());
  }

  private Optional<String> obstacle(PromotionStarted promotion) {
    if (state
        .node(promotion.node())
        .filter(node -> node.standing() == FleetState.Standing.PRESENT)
        .filter(node -> node.incarnation() == promotion.incarnation())
        .isEmpty()) {
      return Optional.of("the node was lost or restarted");
    }
    if (isNeedless(promotion)) {
      return Optional.of("the sclerotia have changed meanwhile, so it is no longer needed");
    }
    return !StoredWait.lasts(promotion.deadlineMs() + 1, seen.nowMs(), settings.preloadLimit())
        ? Optional.of(
            "it did not load the components of the role within mycelium.promotion.preload-limit (%d s)"
                .formatted(settings.preloadLimit().toSeconds()))
        : Optional.empty();
  }

  private boolean isNeedless(PromotionStarted promotion) {
    NodeId replaced = promotion.replaces();
    if (replaced == null) {
      return state.sclerotia().size() >= state.roles().wanted();
    }
    boolean isLost = seen.absent().containsKey(replaced);
    // While a sclerotium is lost, no running one is demoted except on request.
    boolean isOptional = !isLost && !isRequested(promotion) && !seen.absent().isEmpty();
    return !state.sclerotia().contains(replaced)
        || isOptional
        || (promotion.reason() == RoleReason.LOSS && !isLost);
  }

  private static boolean isRequested(PromotionStarted promotion) {
    return promotion.reason() == RoleReason.PROMOTION_REQUESTED
        || promotion.reason() == RoleReason.DEMOTION_REQUESTED;
  }

  private Optional<FleetEvent> surplus() {
    int count = state.sclerotia().size();
    if (count <= state.roles().wanted() || !isQuietFor(settings.replaceAfter())) {
      return Optional.empty();
    }
    return Optional.of(
        new FleetEvent.SclerotiumDemoted(
            candidates.dispensable(null),
            state.term() + 1,
            RoleReason.SURPLUS,
            "the fleet has %d sclerotia, and keeps %d".formatted(count, state.roles().wanted()),
            0));
  }

  private Optional<FleetEvent> loss() {
    return seen.absent().entrySet().stream()
        .filter(lost -> isOverdue(lost.getValue()))
        .sorted(Map.Entry.comparingByKey())
        .flatMap(lost -> replacement(lost.getKey(), lost.getValue()).stream())
        .findFirst();
  }

  /** Without a candidate, a lost sclerotium keeps the role, unless it can never return. */
  private Optional<FleetEvent> replacement(NodeId lost, Observation.Absence absence) {
    boolean isRemoved = seen.revoked().contains(lost);
    String detail =
        isRemoved
            ? "node %s was removed from the fleet".formatted(lost)
            : "node %s has been lost for %d s".formatted(lost, absence.forMs() / 1000);
    FleetEvent vacated =
        new FleetEvent.SclerotiumDemoted(lost, state.term() + 1, RoleReason.LOSS, detail, 0);
    return candidates
        .best(candidates.ready(), lost)
        .map(node -> start(node, lost, RoleReason.LOSS, detail))
        .or(() -> isRemoved ? Optional.of(vacated) : Optional.empty());
  }

  private boolean isOverdue(Observation.Absence absence) {
    Duration grace = absence.expectedBack() ? settings.restartGrace() : settings.replaceAfter();
    return absence.forMs() >= grace.toMillis();
  }

  /** Fills a vacancy after a delay, so that all candidates can report to a moved supervisor. */
  private Optional<FleetEvent> vacancy() {
    int count = state.sclerotia().size();
    if (count >= state.roles().wanted() || !isQuietFor(settings.replaceAfter())) {
      return Optional.empty();
    }
    String detail = "the fleet has %d of %d sclerotia".formatted(count, state.roles().wanted());
    return candidates
        .best(candidates.ready().filter(candidates::isAvailable), null)
        .map(node -> start(node, null, RoleReason.VACANCY, detail));
  }

  /** Moves the role between running nodes, but only while the fleet is stable. */
  private Optional<FleetEvent> improvement() {
    if (!isQuietFor(settings.settle()) || !state.sclerotia().stream().allMatch(seen::hears)) {
      return Optional.empty();
    }
    List<NodeId> settled =
        candidates
            .ready()
            .filter(candidates::isAvailable)
            .filter(node -> seen.of(node).uptimeMs() >= settings.settle().toMillis())
            .sorted(Comparator.comparingLong(seen::trustIn).reversed().thenComparing(node -> node))
            .toList();
    return relief(settled).or(() -> betterScore(settled));
  }

  private Optional<FleetEvent> relief(List<NodeId> settled) {
    for (NodeId holder : state.sclerotia()) {
      Vitals vitals = seen.of(holder);
      if (vitals.isPressed() && vitals.steadyMs() >= settings.pressureFor().toMillis()) {
        String detail =
            "node %s has been under pressure for %d s: %s"
                .formatted(holder, vitals.steadyMs() / 1000, vitals.pressure());
        return candidates
            .best(
                settled.stream()
                    .filter(node -> isCalm(node) && !vitals.sharesPressureWith(seen.of(node))),
                holder)
            .map(node -> start(node, holder, RoleReason.PRESSURE, detail));
      }
    }
    return Optional.empty();
  }

  private boolean isCalm(NodeId node) {
    return !seen.of(node).isPressed() && seen.of(node).steadyMs() >= settings.settle().toMillis();
  }

  /** INVARIANT: the score grows with each such move, so the moves end. */
  private Optional<FleetEvent> betterScore(List<NodeId> settled) {
    Candidates.Score best = candidates.score(null, null);
    Optional<FleetEvent> move = Optional.empty();
    for (NodeId node : settled) {
      boolean returns = candidates.has(node, Preference.DEDICATED);
      for (NodeId holder : state.sclerotia()) {
        Candidates.Score score = candidates.score(holder, node);
        if (score.compareTo(best) > 0
            && (returns || !candidates.has(holder, Preference.CHOSEN))
            && !isWorseOff(seen.of(node), seen.of(holder))) {
          best = score;
          move = Optional.of(returns ? returning(node, holder) : spreading(node, holder, score));
        }
      }
    }
    return move;
  }

  private static boolean isWorseOff(Vitals candidate, Vitals holder) {
    return candidate.isPressed() && !holder.isPressed() && !candidate.sharesPressureWith(holder);
  }

  private FleetEvent returning(NodeId node, NodeId holder) {
    return start(
        node, holder, RoleReason.RETURN, "node %s, which is dedicated, is back".formatted(node));
  }

  private FleetEvent spreading(NodeId node, NodeId holder, Candidates.Score score) {
    return start(
        node,
        holder,
        RoleReason.SPREAD,
        "the sclerotia then cover %d zones and %d machines"
            .formatted(score.zones(), score.machines()));
  }

  private boolean isQuietFor(Duration time) {
    return seen.quietMs() >= time.toMillis();
  }
}
