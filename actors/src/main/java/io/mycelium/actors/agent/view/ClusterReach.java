package io.mycelium.actors.agent.view;

import io.mycelium.actors.fleet.ClusterMembership;
import io.mycelium.api.NodeId;
import io.mycelium.distribution.Deadline;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.ClusterEvent.CurrentClusterState;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.cluster.UniqueAddress;
import org.apache.pekko.cluster.typed.Cluster;
import org.jspecify.annotations.Nullable;

/** The members of the cluster and their reachability, according to the cluster's state. */
public final class ClusterReach implements Supplier<SporeFleetViews.Reach> {
  /** A member is up before it registers its actors, and gossip then has to spread them. */
  private static final Duration ARRIVAL_LIMIT = Duration.ofSeconds(20);

  private final Cluster cluster;
  private final Map<UniqueAddress, Deadline> arrivals = new ConcurrentHashMap<>();
  private volatile @Nullable Seen last;

  /** Caches the result for as long as the cluster returns the same state object. */
  private record Seen(CurrentClusterState state, SporeFleetViews.Reach reach) {}

  /** The cluster that the system is a member of. */
  public ClusterReach(ActorSystem<?> system) {
    this.cluster = Cluster.get(system);
  }

  @Override
  @SuppressWarnings("ReferenceEquality") // The comparison by identity is intended.
  public SporeFleetViews.Reach get() {
    CurrentClusterState state = cluster.state();
    Seen seen = last;
    if (seen == null || seen.state() != state) {
      seen = new Seen(state, reach(state));
      last = seen;
    }
    return seen.reach();
  }

  /** The node that an actor is on, if that is a member. */
  public Optional<NodeId> home(ActorRef<?> actor) {
    Address address = actor.path().address();
    Address there = address.hasLocalScope() ? cluster.selfMember().address() : address;
    for (Member member : cluster.state().getMembers()) {
      if (member.address().equals(there)) {
        return nodeOf(member);
      }
    }
    return Optional.empty();
  }

  /**
   * Whether to wait for an actor that a reachable member lacks. Each process gets one period from
   * the first question, so that a member which is stuck in its start delays the others only once.
   */
  public boolean isArriving(NodeId node) {
    CurrentClusterState state = cluster.state();
    Set<UniqueAddress> processes = new HashSet<>();
    boolean isArriving = false;
    for (Member member : state.getMembers()) {
      processes.add(member.uniqueAddress());
      if (isReachable(member, state) && nodeOf(member).equals(Optional.of(node))) {
        isArriving =
            !arrivals
                .computeIfAbsent(member.uniqueAddress(), _ -> Deadline.after(ARRIVAL_LIMIT))
                .isOver();
      }
    }
    arrivals.keySet().retainAll(processes);
    return isArriving;
  }

  /** Whether all reachable members have seen the membership that this one knows. */
  public boolean isSeenByAll() {
    CurrentClusterState state = cluster.state();
    for (Member member : state.getMembers()) {
      if (isReachable(member, state) && !state.getSeenBy().contains(member.address())) {
        return false;
      }
    }
    return true;
  }

  /** The version of the program that a node runs, if it is a member. */
  public Optional<String> version(NodeId node) {
    for (Member member : cluster.state().getMembers()) {
      if (nodeOf(member).equals(Optional.of(node))) {
        return Optional.of(member.appVersion().version());
      }
    }
    return Optional.empty();
  }

  private static SporeFleetViews.Reach reach(CurrentClusterState state) {
    Set<NodeId> members = new HashSet<>();
    Set<NodeId> reachable = new HashSet<>();
    for (Member member : state.getMembers()) {
      if (isUp(member)) {
        nodeOf(member).ifPresent(members::add);
      }
      if (isReachable(member, state)) {
        nodeOf(member).ifPresent(reachable::add);
      }
    }
    return new SporeFleetViews.Reach(members, reachable);
  }

  private static boolean isUp(Member member) {
    return member.status().equals(MemberStatus.up())
        || member.status().equals(MemberStatus.weaklyUp());
  }

  private static boolean isReachable(Member member, CurrentClusterState state) {
    return isUp(member) && !state.getUnreachable().contains(member);
  }

  private static Optional<NodeId> nodeOf(Member member) {
    return member.getRoles().stream()
        .filter(role -> role.startsWith(ClusterMembership.NODE_ROLE_PREFIX))
        .map(role -> new NodeId(role.substring(ClusterMembership.NODE_ROLE_PREFIX.length())))
        .findFirst();
  }
}
