package io.mycelium.audit.replay;

import io.mycelium.actors.fleet.FleetEvent;
import io.mycelium.actors.fleet.FleetState;
import io.mycelium.actors.fleet.Roles;
import io.mycelium.actors.node.NodeEvent;
import io.mycelium.actors.node.NodeKind;
import io.mycelium.actors.node.NodeState;
import io.mycelium.api.NodeId;
import io.mycelium.audit.replay.History.Recorded;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;

/** The events of promotion and demotion in words. */
final class RoleSentences {
  private RoleSentences() {}

  static String of(Recorded<FleetEvent, FleetState> recorded) {
    String who = Sentences.who(recorded.envelope().cause());
    return switch (recorded.event()) {
      case FleetEvent.NodeJoined e ->
          "Node %s joined the fleet (incarnation %d).".formatted(e.node(), e.incarnation());
      case FleetEvent.NodeLost e ->
          "The fleet declared node %s (incarnation %d) lost.".formatted(e.node(), e.incarnation());
      case FleetEvent.WorkerForgotten e ->
          "The fleet forgot the removed worker %s.".formatted(e.node());
      case FleetEvent.MemberForgotten e ->
          "The fleet forgot the removed node %s.".formatted(e.node());
      case FleetEvent.SclerotiumDesignated e ->
          "Node %s became a dedicated sclerotium under term %d.".formatted(e.node(), e.term());
      case FleetEvent.SclerotiaConfigured e ->
          "The settings of %s made the number of sclerotia %d.".formatted(who, e.count());
      case FleetEvent.PromotionStarted e ->
          "Node %s was ready, and %s began to promote it%s: %s."
              .formatted(
                  e.node(),
                  who,
                  e.replaces() == null ? "" : " in place of node " + e.replaces(),
                  e.detail());
      case FleetEvent.PromotionPreloaded e ->
          "Node %s preloaded %s%s."
              .formatted(
                  e.node(),
                  e.loaded().isEmpty() ? "nothing" : list(e.loaded()),
                  e.skipped().isEmpty() ? "" : "; there is no release of " + list(e.skipped()));
      case FleetEvent.PromotionReverted e ->
          "The promotion of node %s was reverted: %s.".formatted(e.node(), e.reason());
      case FleetEvent.SclerotiumPromoted e ->
          "Node %s became a %s under term %d.".formatted(e.node(), words(e.kind()), e.term());
      case FleetEvent.SclerotiumDemoted e ->
          "Node %s was demoted under term %d by %s: %s."
              .formatted(e.node(), e.term(), who, e.detail());
      case FleetEvent.WitnessesAdopted(var set) ->
          set.appointment() == 0
              ? "The first witnesses of the release log were %s.".formatted(list(set.nodes()))
              : "In statement %d, the root appointed %s as witnesses of the release log."
                  .formatted(set.appointment(), list(set.nodes()));
      case FleetEvent.WitnessesProposed(var nodes) ->
          "The witnesses of the release log were asked to hand over to %s.".formatted(list(nodes));
      case FleetEvent.WitnessesGranted(var grant) ->
          "%d of %d witnesses signed the handover to %s."
              .formatted(
                  grant.endorsements().size(),
                  recorded.before().roles().witnesses().current().nodes().size(),
                  list(grant.nodes()));
      default -> "The fleet recorded %s.".formatted(recorded.envelope().payload().type());
    };
  }

  /** The events of the node's own entity that bear on its role. */
  static Optional<String> ofNode(NodeId node, Recorded<NodeEvent, NodeState> recorded) {
    return switch (recorded.event()) {
      case NodeEvent.KindChanged e ->
          Optional.of(
              "Node %s acknowledged being a %s under term %d."
                  .formatted(node, words(e.kind()), e.term()));
      case NodeEvent.Stopping e ->
          Optional.of(
              "Node %s (incarnation %d) was stopped on purpose.".formatted(node, e.incarnation()));
      case NodeEvent.Drained _ ->
          Optional.of(
              "Node %s was drained by %s."
                  .formatted(node, Sentences.who(recorded.envelope().cause())));
      case NodeEvent.Resumed _ ->
          Optional.of(
              "Node %s was resumed by %s."
                  .formatted(node, Sentences.who(recorded.envelope().cause())));
      default -> Optional.empty();
    };
  }

  static String summary(Instant time, NodeId id, FleetState.Node node, Roles roles) {
    return "At %s, node %s was a %s%s%s, and %s witness of the release log."
        .formatted(
            time,
            id,
            node.standing() == FleetState.Standing.PRESENT ? "" : "lost ",
            words(node.kind()),
            node.term() == 0 ? "" : " under term " + node.term(),
            roles.witnesses().current().nodes().contains(id) ? "a" : "no");
  }

  private static String words(NodeKind kind) {
    return kind.name().toLowerCase(Locale.ROOT).replace('_', ' ');
  }

  private static String list(List<?> items) {
    return items.stream().map(Object::toString).collect(Collectors.joining(", "));
  }
}
