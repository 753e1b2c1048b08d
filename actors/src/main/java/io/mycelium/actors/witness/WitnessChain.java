package io.mycelium.actors.witness;

import io.mycelium.api.NodeId;
import java.util.List;
import java.util.stream.Stream;

/**
 * The supervisor's record of the witnesses.
 *
 * @param current the set in force
 * @param grants the last grants that led to it since the root's appointment, the oldest first
 * @param proposed the successors that the witnesses are asked to sign; empty for none. INVARIANT: a
 *     proposal stands until it is granted or the root appoints, since a witness signs only one
 */
public record WitnessChain(WitnessSet current, List<WitnessGrant> grants, List<NodeId> proposed) {
  /** The most grants that are kept for nodes that were away. */
  public static final int MAX_GRANTS = 1_024;

  /** The most grants in one message. */
  public static final int PAGE = 64;

  /** Before the first set. */
  public static final WitnessChain EMPTY = startingAt(WitnessSet.NONE);

  /** Copies the lists. */
  public WitnessChain {
    grants = List.copyOf(grants);
    proposed = List.copyOf(proposed);
  }

  /** A chain without grants. */
  public static WitnessChain startingAt(WitnessSet set) {
    return new WitnessChain(set, List.of(), List.of());
  }

  /** A copy with a proposal. */
  public WitnessChain proposing(List<NodeId> successors) {
    return new WitnessChain(current, grants, successors);
  }

  /** The chain after one more grant. */
  public WitnessChain granted(WitnessGrant grant) {
    List<WitnessGrant> kept =
        Stream.concat(grants.stream(), Stream.of(grant))
            .skip(grants.size() < MAX_GRANTS ? 0 : 1)
            .toList();
    return new WitnessChain(current.next(grant.nodes()), kept, List.of());
  }

  /** The next grants for a node that knows a set; none if this chain does not continue that set. */
  public List<WitnessGrant> since(WitnessSet known) {
    long behind = current.serial() - known.serial();
    return known.appointment() != current.appointment() || behind < 0 || behind > grants.size()
        ? List.of()
        : grants.stream().skip(grants.size() - behind).limit(PAGE).toList();
  }
}
