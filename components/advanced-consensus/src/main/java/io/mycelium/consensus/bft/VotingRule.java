package io.mycelium.consensus.bft;

/** Whether a verified block of the current round is safe to propose and to vote for. */
@FunctionalInterface
interface VotingRule {
  /**
   * The lock rule. After a timeout, a block must extend the highest certificate of a quorum, which
   * shares a correct member with the quorum that has committed any earlier block.
   */
  VotingRule JOLTEON =
      block -> {
        Timeouts timeouts = block.timeouts();
        return block.parent().round() + 1 == block.round()
            || (timeouts != null && block.parent().round() >= timeouts.highest().round());
      };

  boolean allows(Block block);
}
