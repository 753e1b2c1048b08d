package io.mycelium.actors.fleet;

import io.mycelium.actors.witness.WitnessSet;
import io.mycelium.api.NodeId;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Decides an operator's requests to promote, demote or describe nodes. */
final class RoleRequests {
  private final FleetState state;
  private final Observation seen;
  private final Candidates candidates;
  private final RoleDecisions decisions;

  /** The reply to a request, and the events to store before it is sent. */
  record Verdict(RoleReply reply, List<FleetEvent> events) {
    static Verdict accepted(FleetEvent... events) {
      return new Verdict(new RoleReply.Accepted(), List.of(events));
    }

    static Verdict refused(String reason) {
      return new Verdict(new RoleReply.Refused(reason), List.of());
    }
  }

  RoleRequests(FleetState state, Observation seen, PromotionSettings settings) {
    this.state = state;
    this.seen = seen;
    this.candidates = new Candidates(state, seen, settings);
    this.decisions = new RoleDecisions(state, seen, settings);
  }

  /** Sets the number of sclerotia. */
  Verdict configure(int count) {
    if (!PromotionSettings.isAllowed(count)) {
      return Verdict.refused("a fleet keeps 1, 3, 5 or 7 sclerotia, not %d".formatted(count));
    }
    return count == state.roles().wanted()
        ? Verdict.accepted()
        : Verdict.accepted(new FleetEvent.SclerotiaConfigured(count));
  }

  /** Starts a promotion; a repetition changes nothing. */
  Verdict promote(NodeId node, @Nullable NodeId replaces, boolean dedicated) {
    FleetEvent.PromotionStarted promotion = state.roles().promotion();
    List<NodeId> sclerotia = state.sclerotia();
    if (sclerotia.contains(node) && !seen.absent().containsKey(node)) {
      return dedicated && !candidates.has(node, Roles.Preference.DEDICATED)
          ? Verdict.accepted(new FleetEvent.SclerotiumDesignated(node, state.term() + 1))
          : Verdict.accepted();
    }
    Optional<String> notReady = candidates.whyNotReady(node);
    if (notReady.isPresent()) {
      return Verdict.refused("node %s is not ready: %s".formatted(node, notReady.get()));
    }
    if (promotion != null) {
      return promotion.node().equals(node) ? Verdict.accepted() : busy(promotion);
    }
    if (replaces != null && !sclerotia.contains(replaces)) {
      return Verdict.refused(
          "node %s is no sclerotium, so it can't be replaced; the sclerotia are %s"
              .formatted(replaces, sclerotia));
    }
    NodeId replaced =
        replaces == null && sclerotia.size() >= state.roles().wanted()
            ? candidates.dispensable(node)
            : replaces;
    return Verdict.accepted(
        decisions.start(
            node,
            replaced,
            RoleReason.PROMOTION_REQUESTED,
            "the promotion of node %s was requested".formatted(node),
            dedicated || candidates.has(node, Roles.Preference.DEDICATED)));
  }

  /** Hands the role to a ready node, or leaves a vacancy; a repetition changes nothing. */
  Verdict demote(NodeId node) {
    FleetEvent.PromotionStarted promotion = state.roles().promotion();
    if (promotion != null) {
      return node.equals(promotion.replaces()) ? Verdict.accepted() : busy(promotion);
    }
    if (!state.sclerotia().contains(node)) {
      return Verdict.accepted();
    }
    Optional<NodeId> successor =
        candidates.best(candidates.ready().filter(candidates::isAvailable), node);
    long left =
        state.sclerotia().stream().filter(other -> !other.equals(node) && seen.hears(other)).count()
            + (successor.isPresent() ? 1 : 0);
    int majority = state.roles().wanted() / 2 + 1;
    // A sclerotium that does not run is no part of any majority.
    if (left < (seen.hears(node) ? majority : 1)) {
      return Verdict.refused(
          ("without node %s, %d of %d sclerotia would be running, and a majority is %d; start or"
                  + " promote another node first")
              .formatted(node, left, state.roles().wanted(), majority));
    }
    String detail = "the demotion of node %s was requested".formatted(node);
    return Verdict.accepted(
        successor
            .map(next -> decisions.start(next, node, RoleReason.DEMOTION_REQUESTED, detail))
            .orElseGet(
                () ->
                    new FleetEvent.SclerotiumDemoted(
                        node, state.term() + 1, RoleReason.DEMOTION_REQUESTED, detail, 0)));
  }

  /** The role and the readiness of every node. */
  RoleReply.Status status() {
    WitnessSet witnesses = state.roles().witnesses().current();
    return new RoleReply.Status(
        state.roles().wanted(),
        state.roles().promotion(),
        witnesses,
        witnesses.hasMajorityIn(seen.heard().keySet(), seen.revoked()),
        state.nodes().keySet().stream().sorted().map(this::line).toList());
  }

  private RoleReply.NodeRole line(NodeId id) {
    FleetState.Node node = state.node(id).orElseThrow();
    Roles.Candidacy candidacy = state.roles().of(id);
    return new RoleReply.NodeRole(
        id,
        node.kind(),
        node.term(),
        candidates.whyNotReady(id).orElse(""),
        candidacy.preference(),
        candidacy.failure());
  }

  private static Verdict busy(FleetEvent.PromotionStarted promotion) {
    return Verdict.refused(
        "node %s is being promoted, and roles change one at a time; try again"
            .formatted(promotion.node()));
  }
}
