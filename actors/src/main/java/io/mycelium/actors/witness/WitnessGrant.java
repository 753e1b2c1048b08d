package io.mycelium.actors.witness;

import io.mycelium.api.NodeId;
import io.mycelium.distribution.trust.KeyId;
import java.util.List;
import java.util.Set;

/**
 * The step from one set of witnesses to the next.
 *
 * @param nodes the next witnesses
 * @param endorsements the signatures of the witnesses before them
 */
public record WitnessGrant(List<NodeId> nodes, List<Endorsement> endorsements) {
  /** Copies the lists. */
  public WitnessGrant {
    nodes = List.copyOf(nodes);
    endorsements = List.copyOf(endorsements);
  }

  /** Whether a majority of that set has signed this handover. */
  public boolean follows(WitnessSet previous, KeyId fleet, Set<NodeId> revoked) {
    if (nodes.isEmpty() || endorsements.size() > previous.nodes().size()) {
      return false;
    }
    byte[] handover = previous.handover(fleet, nodes);
    return previous.hasMajorityIn(
        endorsements.stream().flatMap(each -> each.signerOf(handover).stream()).toList(), revoked);
  }
}
