package io.mycelium.actors.witness;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.mycelium.api.NodeId;
import io.mycelium.distribution.release.Appointment;
import io.mycelium.distribution.release.ReleaseLog;
import io.mycelium.distribution.release.ReleaseStatement;
import io.mycelium.distribution.release.RevokedNode;
import io.mycelium.distribution.trust.KeyId;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The nodes that witness the release log.
 *
 * @param appointment the index of the root's statement that this set descends from; 0 for none
 * @param serial 1 for the fleet's first set and for an appointed one, one more with each grant
 * @param nodes in the order of their ids
 */
public record WitnessSet(long appointment, long serial, List<NodeId> nodes) {
  /** Before the first set is known. */
  public static final WitnessSet NONE = new WitnessSet(0, 0, List.of());

  /** Sorts the nodes, and refuses more than there can be. */
  public WitnessSet {
    nodes = nodes.stream().sorted().distinct().toList();
    if (nodes.size() > ReleaseStatement.AppointWitnesses.MAX_NODES) {
      throw new IllegalArgumentException(
          "%d witnesses; at most %d are allowed"
              .formatted(nodes.size(), ReleaseStatement.AppointWitnesses.MAX_NODES));
    }
  }

  /** How many must sign. */
  public int majority() {
    return nodes.size() / 2 + 1;
  }

  /** Whether a majority of the witnesses is among these nodes. */
  public boolean hasMajorityIn(Collection<NodeId> some) {
    return nodes.stream().filter(some::contains).count() >= majority();
  }

  /**
   * Whether these nodes hold a majority of the witnesses, or of those whose keys are not revoked.
   */
  public boolean hasMajorityIn(Collection<NodeId> some, Set<NodeId> revoked) {
    return hasMajorityIn(some) || without(revoked).hasMajorityIn(some);
  }

  /** The witnesses that are left, to count them; the result is no set that a grant follows. */
  public WitnessSet without(Set<NodeId> revoked) {
    return new WitnessSet(
        appointment, serial, nodes.stream().filter(node -> !revoked.contains(node)).toList());
  }

  /** The ids of the nodes whose keys a log has revoked. */
  public static Set<NodeId> revokedIn(ReleaseLog log) {
    return log.revokedNodes().stream().map(RevokedNode::node).collect(Collectors.toSet());
  }

  /** The set that a grant to these nodes makes of this one. */
  public WitnessSet next(List<NodeId> successors) {
    return new WitnessSet(appointment, serial + 1, successors);
  }

  /** The set that the root has appointed, if that happened after this one began; else this one. */
  public WitnessSet orLater(Appointment root) {
    return root.index() > appointment ? new WitnessSet(root.index(), 1, root.nodes()) : this;
  }

  /** The bytes that a witness of this set signs to hand over to its successors. */
  public byte[] handover(KeyId fleet, List<NodeId> successors) {
    return "mycelium-witness-grant-1\0%s %s %s %s %s"
        .formatted(fleet.hex(), appointment, serial, text(nodes), text(next(successors).nodes))
        .getBytes(US_ASCII);
  }

  /** Ids with commas between them. */
  public static String text(List<NodeId> nodes) {
    return nodes.stream().map(NodeId::value).collect(Collectors.joining(","));
  }
}
