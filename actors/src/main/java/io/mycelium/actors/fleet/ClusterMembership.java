package io.mycelium.actors.fleet;

import io.mycelium.api.NodeId;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.ClusterEvent.MemberRemoved;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.typed.Cluster;
import org.apache.pekko.cluster.typed.Subscribe;

/** The members of the cluster of one actor; a member carries its node id as a role. */
public final class ClusterMembership implements Membership {
  /** The prefix of the cluster role that carries the node id. */
  public static final String NODE_ROLE_PREFIX = "node-";

  private final Cluster cluster;
  private final ActorContext<?> context;

  /** The cluster as the actor sees it; subscriptions are children of the actor. */
  public ClusterMembership(ActorContext<?> context) {
    this.cluster = Cluster.get(context.getSystem());
    this.context = context;
  }

  /** Whether a node is in the cluster of a system, also while it joins or leaves. */
  public static boolean isMember(ActorSystem<?> system, NodeId node) {
    String role = NODE_ROLE_PREFIX + node.value();
    for (Member member : Cluster.get(system).state().getMembers()) {
      if (member.hasRole(role)) {
        return true;
      }
    }
    return false;
  }

  @Override
  public Set<ClusterMember> current() {
    Set<ClusterMember> processes = new HashSet<>();
    for (Member member : cluster.state().getMembers()) {
      processOf(member).ifPresent(processes::add);
    }
    return processes;
  }

  @Override
  public Subscription subscribe(Consumer<ClusterMember> removed) {
    Behavior<MemberRemoved> listening =
        Behaviors.receiveMessage(
            event -> {
              processOf(event.member()).ifPresent(removed);
              return Behaviors.same();
            });
    ActorRef<MemberRemoved> listener = context.spawnAnonymous(listening, Props.empty());
    cluster.subscriptions().tell(new Subscribe<>(listener, MemberRemoved.class));
    return () -> context.stop(listener);
  }

  /** The node and process of a member; empty if it claims no node id. */
  public static Optional<ClusterMember> processOf(Member member) {
    return member.getRoles().stream()
        .filter(role -> role.startsWith(NODE_ROLE_PREFIX))
        .map(role -> new NodeId(role.substring(NODE_ROLE_PREFIX.length())))
        .map(node -> new ClusterMember(node, member.uniqueAddress().longUid()))
        .findFirst();
  }
}
