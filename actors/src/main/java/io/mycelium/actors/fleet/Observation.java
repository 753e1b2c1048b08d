package io.mycelium.actors.fleet;

import io.mycelium.api.NodeId;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * The supervisor's observation of the fleet at one moment, beyond its stored state.
 *
 * @param nowMs milliseconds since 1970
 * @param heard the present nodes that have reported in the last seconds
 * @param absent the sclerotia that are lost
 * @param revoked the nodes that the root has removed from the fleet
 * @param quietMs how long no role has changed, at most since the supervisor recovered
 * @param trust the trust score in percent of the nodes that are not fully trusted
 */
record Observation(
    long nowMs,
    Map<NodeId, Vitals> heard,
    Map<NodeId, Absence> absent,
    Set<NodeId> revoked,
    long quietMs,
    Map<NodeId, Long> trust) {

  /**
   * A lost sclerotium.
   *
   * @param forMs how long the supervisor has known of the loss
   * @param expectedBack whether it was stopped on purpose, or its next process is starting
   */
  record Absence(long forMs, boolean expectedBack) {}

  Vitals of(NodeId node) {
    return Objects.requireNonNull(heard.get(node));
  }

  long trustIn(NodeId node) {
    return trust.getOrDefault(node, 100L);
  }

  boolean hears(NodeId node) {
    return heard.containsKey(node);
  }
}
