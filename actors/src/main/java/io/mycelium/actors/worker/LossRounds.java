package io.mycelium.actors.worker;

import io.mycelium.actors.fleet.Membership.ClusterMember;
import io.mycelium.api.NodeId;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;

/**
 * Decides which workers are lost. In one short round, every member must answer that it has granted
 * the worker nothing for longer than the lease. The answers then share a period without grants in
 * which the lease has expired.
 *
 * <p>A member that has left can't answer, so no round begins for that time after its removal, nor
 * after a gap in which a removal may have gone unseen.
 */
public final class LossRounds {
  private static final Duration MAX_ROUND = Duration.ofSeconds(1);
  private static final Duration MAX_GAP = Duration.ofMillis(2_500);

  private final Duration silence;
  private final Set<ClusterMember> awaited = new HashSet<>();
  private final Map<NodeId, Long> suspects = new TreeMap<>();
  private Set<ClusterMember> members = Set.of();
  private long round;
  private long begunNanos;
  private long steadySinceNanos;

  /** Rounds for workers with the lease of these grants. */
  public LossRounds(LeaseGrants grants) {
    this.silence = grants.silence();
  }

  /**
   * Ends the last round and begins the next; to be called each second.
   *
   * @param now the members that may have granted leases, reachable or not
   * @param incarnations the workers without a session
   * @return the number of the round in which to ask the members; empty if there is none
   */
  public OptionalLong begin(Set<ClusterMember> now, Map<NodeId, Long> incarnations, long nowNanos) {
    if (round == 0 || nowNanos - begunNanos > MAX_GAP.toNanos() || !now.containsAll(members)) {
      steadySinceNanos = nowNanos;
    }
    round++;
    members = now;
    begunNanos = nowNanos;
    awaited.clear();
    suspects.clear();
    if (incarnations.isEmpty() || nowNanos - steadySinceNanos < silence.toNanos()) {
      return OptionalLong.empty();
    }
    awaited.addAll(now);
    suspects.putAll(incarnations);
    return OptionalLong.of(round);
  }

  /** Takes a member's answer, and returns the lost incarnations once all have answered. */
  public Map<NodeId, Long> answered(
      long ofRound, ClusterMember member, Set<NodeId> silent, long nowNanos) {
    if (ofRound != round
        || nowNanos - begunNanos > MAX_ROUND.toNanos()
        || !awaited.remove(member)) {
      return Map.of();
    }
    suspects.keySet().retainAll(silent);
    return awaited.isEmpty() ? new TreeMap<>(suspects) : Map.of();
  }
}
