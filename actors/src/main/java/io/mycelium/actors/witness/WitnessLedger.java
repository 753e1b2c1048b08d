package io.mycelium.actors.witness;

import io.mycelium.api.NodeId;
import io.mycelium.distribution.release.Appointment;
import io.mycelium.distribution.trust.KeyId;
import java.util.List;
import java.util.Set;

/**
 * One node's record of the witness set and of its own signature on a handover.
 *
 * @param set the last set that the node has verified
 * @param signed the successors of that set that the node has signed; empty for none
 */
public record WitnessLedger(WitnessSet set, List<NodeId> signed) {
  /** The ledger of a new node. */
  public static final WitnessLedger EMPTY = new WitnessLedger(WitnessSet.NONE, List.of());

  /** Copies the list. */
  public WitnessLedger {
    signed = List.copyOf(signed);
  }

  /** The ledger after the root's last appointment. */
  public WitnessLedger obeying(Appointment root) {
    return with(set.orLater(root));
  }

  /**
   * The ledger after an update from the supervisor. Only a node that knows no set yet trusts the
   * supervisor's claim, and only if the root has appointed none.
   *
   * @param claimed the set that the supervisor says is in force
   * @param grants the grants to apply in order; invalid ones are ignored
   */
  public WitnessLedger following(
      WitnessSet claimed, List<WitnessGrant> grants, KeyId fleet, Set<NodeId> revoked) {
    if (set.equals(WitnessSet.NONE)) {
      return claimed.appointment() == 0 && !claimed.nodes().isEmpty() ? with(claimed) : this;
    }
    WitnessSet reached = set;
    for (WitnessGrant grant : grants) {
      if (grant.follows(reached, fleet, revoked)) {
        reached = reached.next(grant.nodes());
      }
    }
    return with(reached);
  }

  /** The ledger after a proposal. INVARIANT: a witness signs at most one successor of a set. */
  public WitnessLedger signing(NodeId self, WitnessSet from, List<NodeId> successors) {
    return set.equals(from) && set.nodes().contains(self) && signed.isEmpty()
        ? new WitnessLedger(set, set.next(successors).nodes())
        : this;
  }

  private WitnessLedger with(WitnessSet next) {
    return next.equals(set) ? this : new WitnessLedger(next, List.of());
  }
}
