package io.mycelium.actors.spore;

import io.mycelium.api.NodeId;
import java.time.Duration;
import java.time.InstantSource;
import java.util.function.Predicate;

/**
 * Decides which authentic cards are accepted from the wire. A bucket keeps the latest cards, and
 * anybody can make keys and sign cards. So a non-member's card is accepted only if it is older than
 * that of any live node, and displaces none. A former member's card is accepted again after that
 * time, so that the buckets of all nodes converge.
 *
 * @param clock this node's clock
 * @param members whether a node is in the cluster
 */
record CardBorder(InstantSource clock, Predicate<NodeId> members) {
  /** Every live node writes a card within this time. */
  static final Duration SILENCE = PublishPace.DEFAULT.longest().multipliedBy(2);

  /**
   * How far a member's clock may be ahead. This is far more than for a witness, since a node whose
   * card is refused gets no work. The limit only bounds how long a former member's cards stay.
   */
  static final Duration MAX_AHEAD = Duration.ofDays(1);

  boolean admits(NodeCard card) {
    return aheadMs(card) <= -SILENCE.toMillis()
        || (!isFromTheFuture(card) && members.test(card.node()));
  }

  /**
   * Whether the card is refused for its time, whoever wrote it; if all cards are, this node's clock
   * is wrong.
   */
  boolean isFromTheFuture(NodeCard card) {
    return aheadMs(card) > MAX_AHEAD.toMillis();
  }

  private long aheadMs(NodeCard card) {
    return card.version().writtenAtMs() - clock.millis();
  }
}
