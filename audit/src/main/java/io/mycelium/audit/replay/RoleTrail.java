package io.mycelium.audit.replay;

import io.mycelium.actors.fleet.FleetEvent;
import io.mycelium.actors.fleet.FleetState;
import io.mycelium.actors.fleet.Roles;
import io.mycelium.api.NodeId;
import io.mycelium.audit.replay.History.Recorded;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Picks the supervisor's events that explain the role of one node. */
final class RoleTrail implements Consumer<Recorded<FleetEvent, FleetState>> {
  private final NodeId node;
  private final List<Recorded<FleetEvent, FleetState>> steps = new ArrayList<>();

  /** The last start or loss of each other node, which may turn out to be a cause. */
  private final Map<NodeId, Recorded<FleetEvent, FleetState>> last = new HashMap<>();

  RoleTrail(NodeId node) {
    this.node = node;
  }

  /** The picked events; one may come twice. */
  List<Recorded<FleetEvent, FleetState>> steps() {
    return steps;
  }

  @Override
  public void accept(Recorded<FleetEvent, FleetState> recorded) {
    Roles roles = recorded.before().roles();
    boolean concerns =
        switch (recorded.event()) {
          case FleetEvent.NodeJoined joined -> remember(joined.node(), recorded);
          case FleetEvent.NodeLost lost -> remember(lost.node(), recorded);
          case FleetEvent.PromotionStarted started -> started(started);
          case FleetEvent.SclerotiumDesignated designated -> designated.node().equals(node);
          case FleetEvent.OfKind changed -> changed.node().equals(node) || isIn(roles.promotion());
          case FleetEvent.PromotionPreloaded _, FleetEvent.PromotionReverted _ ->
              isIn(roles.promotion());
          case FleetEvent.SclerotiaConfigured _ -> true;
          case FleetEvent.WitnessesAdopted(var set) ->
              isWitness(roles) || set.nodes().contains(node);
          case FleetEvent.WitnessesProposed(var nodes) -> isWitness(roles) != nodes.contains(node);
          case FleetEvent.WitnessesGranted(var grant) ->
              isWitness(roles) != grant.nodes().contains(node);
          default -> false;
        };
    if (concerns) {
      steps.add(recorded);
    }
  }

  private boolean remember(NodeId whose, Recorded<FleetEvent, FleetState> recorded) {
    last.put(whose, recorded);
    return whose.equals(node);
  }

  private boolean started(FleetEvent.PromotionStarted promotion) {
    NodeId cause =
        switch (promotion.reason()) {
          case LOSS -> promotion.replaces();
          case RETURN -> promotion.node();
          default -> null;
        };
    if (cause != null && isIn(promotion)) {
      Optional.ofNullable(last.get(cause)).ifPresent(steps::add);
    }
    return isIn(promotion);
  }

  private boolean isIn(FleetEvent.@Nullable PromotionStarted promotion) {
    return promotion != null
        && (node.equals(promotion.node()) || node.equals(promotion.replaces()));
  }

  private boolean isWitness(Roles roles) {
    return roles.witnesses().current().nodes().contains(node);
  }
}
