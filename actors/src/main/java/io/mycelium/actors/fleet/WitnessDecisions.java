package io.mycelium.actors.fleet;

import io.mycelium.actors.witness.Endorsement;
import io.mycelium.actors.witness.WitnessChain;
import io.mycelium.actors.witness.WitnessGrant;
import io.mycelium.actors.witness.WitnessSet;
import io.mycelium.api.NodeId;
import io.mycelium.distribution.release.Appointment;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** The rules that keep the witnesses of the release log in step with the sclerotia. */
final class WitnessDecisions {
  private WitnessDecisions() {}

  /**
   * The events of the next step towards that goal.
   *
   * @param root the last appointment in the release log
   * @param endorsements the verified signatures on the current proposal, by witness
   */
  static List<FleetEvent> next(
      FleetState state,
      Observation seen,
      PromotionSettings settings,
      Appointment root,
      Map<NodeId, Endorsement> endorsements) {
    WitnessChain chain = state.roles().witnesses();
    WitnessSet current = chain.current();
    if (root.index() > current.appointment()) {
      return List.of(new FleetEvent.WitnessesAdopted(current.orLater(root)));
    }
    if (current.equals(WitnessSet.NONE)) {
      return first(state, seen, settings);
    }
    if (!chain.proposed().isEmpty()) {
      WitnessGrant grant =
          new WitnessGrant(chain.proposed(), List.copyOf(new TreeMap<>(endorsements).values()));
      return current.hasMajorityIn(endorsements.keySet(), seen.revoked())
          ? List.of(new FleetEvent.WitnessesGranted(grant))
          : List.of();
    }
    // A proposal can't be taken back, so it is made only if both sets can sign now.
    WitnessSet next = current.next(state.sclerotia()).without(seen.revoked());
    Set<NodeId> heard = seen.heard().keySet();
    return !next.nodes().equals(current.nodes())
            && current.hasMajorityIn(heard, seen.revoked())
            && next.hasMajorityIn(heard)
        ? List.of(new FleetEvent.WitnessesProposed(next.nodes()))
        : List.of();
  }

  /**
   * Adopts the recorded sclerotia as the first witnesses. A fleet of release 0.1.0 may have lost
   * most of them long ago; it adopts the running ones once the others have had time to start.
   */
  private static List<FleetEvent> first(
      FleetState state, Observation seen, PromotionSettings settings) {
    WitnessSet all = WitnessSet.NONE.next(state.sclerotia()).without(seen.revoked());
    if (all.hasMajorityIn(seen.heard().keySet())) {
      return List.of(new FleetEvent.WitnessesAdopted(all));
    }
    List<NodeId> running = all.nodes().stream().filter(seen::hears).toList();
    return running.isEmpty() || seen.quietMs() < settings.restartGrace().toMillis()
        ? List.of()
        : List.of(new FleetEvent.WitnessesAdopted(WitnessSet.NONE.next(running)));
  }
}
