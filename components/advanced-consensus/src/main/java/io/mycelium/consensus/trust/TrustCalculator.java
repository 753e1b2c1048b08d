package io.mycelium.consensus.trust;

import io.mycelium.api.NodeId;
import java.util.Comparator;
import java.util.List;

/**
 * Computes trust scores, and the leader order that follows from them.
 *
 * @param faults how many members of the group may lie
 * @param nowMs the time of the last committed change, not that of a local clock
 */
public record TrustCalculator(int faults, long nowMs) {
  /** A member with a lower score is passed over as a leader. */
  public static final double MIN_LEADER_SCORE = 0.75;

  /** A score from 0 to 1; it is 1 without evidence, and 0 after an equivocation. */
  public double score(Evidence evidence) {
    return evidence.equivocated()
        ? 0
        : reputation(evidence) / (1 + evidence.missed().weightAt(nowMs));
  }

  /** The lowest rating that is left after ignoring as many as may be lies, from 0 to 1. */
  public double reputation(Evidence evidence) {
    return evidence.ratings().stream().sorted().skip(faults).findFirst().orElse(100) / 100.0;
  }

  /**
   * The members that take turns as leader, in the given order. At most {@code faults} are passed
   * over, so two correct leaders still follow each other, as a commit requires.
   */
  public List<NodeId> leaders(List<Evidence> members) {
    List<Evidence> passedOver =
        members.stream()
            .filter(member -> score(member) < MIN_LEADER_SCORE)
            .sorted(Comparator.comparingDouble(this::score))
            .limit(faults)
            .toList();
    return members.stream()
        .filter(member -> !passedOver.contains(member))
        .map(Evidence::node)
        .toList();
  }
}
