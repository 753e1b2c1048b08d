package io.mycelium.actors.agent.view;

import io.mycelium.actors.fleet.ClusterMembership;
import io.mycelium.api.NodeId;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.ClusterEvent.CurrentClusterState;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.cluster.typed.Cluster;
import org.jspecify.annotations.Nullable;

/** The members of the cluster and their reachability, according to the cluster's state. */
public final class ClusterReach implements Supplier<SporeFleetViews.Reach> {
  private final Cluster cluster;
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
      if (member.status().equals(MemberStatus.up())
          || member.status().equals(MemberStatus.weaklyUp())) {
        Optional<NodeId> node = nodeOf(member);
        node.ifPresent(members::add);
        if (!state.getUnreachable().contains(member)) {
          node.ifPresent(reachable::add);
        }
      }
    }
    return new SporeFleetViews.Reach(members, reachable);
  }

  private static Optional<NodeId> nodeOf(Member member) {
    return member.getRoles().stream()
        .filter(role -> role.startsWith(ClusterMembership.NODE_ROLE_PREFIX))
        .map(role -> new NodeId(role.substring(ClusterMembership.NODE_ROLE_PREFIX.length())))
        .findFirst();
  }
}
