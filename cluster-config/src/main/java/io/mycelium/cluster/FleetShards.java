package io.mycelium.cluster;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.cluster.sharding.ShardCoordinator;
import scala.collection.immutable.IndexedSeq;
import scala.concurrent.Future;
import scala.concurrent.Future$;

/**
 * The shard allocation of a fleet. A shard never goes to a member that is unreachable or leaving,
 * and goes home when its node returns. The shard of a node that is no longer listed is dropped.
 */
public final class FleetShards extends ShardCoordinator.AbstractShardAllocationStrategy {
  /** The role that carries a member's node id. */
  public static final String NODE_ROLE_PREFIX = "node-";

  /** The most shards that one rebalance drops. */
  private static final int MAX_DROPS_PER_ROUND = 100;

  private final Cluster cluster;
  private final ShardPlan.Rule rule;
  private final Supplier<Set<String>> sclerotia;
  private final Optional<UnlistedShards> unlisted;

  private FleetShards(
      ActorSystem<?> system,
      ShardPlan.Rule rule,
      Supplier<Set<String>> sclerotia,
      Optional<UnlistedShards> unlisted) {
    this.cluster = Cluster.get(Adapter.toClassic(system));
    this.rule = rule;
    this.sclerotia = sclerotia;
    this.unlisted = unlisted;
  }

  /**
   * For entities whose shard id is the id of the node that they belong to.
   *
   * @param sclerotia the node ids that are sclerotia now; called from the coordinator, must not
   *     block
   * @param listed asks for the ids of all nodes of the fleet
   */
  public static FleetShards home(
      ActorSystem<?> system,
      Supplier<Set<String>> sclerotia,
      Supplier<CompletionStage<Set<String>>> listed) {
    return home(system, sclerotia, new UnlistedShards(listed, System::nanoTime));
  }

  static FleetShards home(
      ActorSystem<?> system, Supplier<Set<String>> sclerotia, UnlistedShards unlisted) {
    return new FleetShards(system, ShardPlan.Rule.HOME, sclerotia, Optional.of(unlisted));
  }

  /**
   * For entities that belong to no node: spread over the sclerotia.
   *
   * @param sclerotia the node ids that are sclerotia now; called from the coordinator, must not
   *     block
   */
  public static FleetShards rendezvous(ActorSystem<?> system, Supplier<Set<String>> sclerotia) {
    return new FleetShards(system, ShardPlan.Rule.RENDEZVOUS, sclerotia, Optional.empty());
  }

  /** The node id that a member's roles carry. */
  public static Optional<String> nodeOf(Member member) {
    return member.getRoles().stream()
        .filter(role -> role.startsWith(NODE_ROLE_PREFIX))
        .map(role -> role.substring(NODE_ROLE_PREFIX.length()))
        .findFirst();
  }

  @Override
  public Future<ActorRef> allocateShard(
      ActorRef requester, String shardId, Map<ActorRef, IndexedSeq<String>> current) {
    if (!current.containsKey(requester) && unlisted.filter(all -> all.has(shardId)).isPresent()) {
      // The coordinator itself asks after a rebalance, and allocates nothing to what is no region.
      return Future$.MODULE$.successful(requester);
    }
    Map<String, ActorRef> regions = regionsByNode(current.keySet());
    ActorRef chosen =
        ShardPlan.place(rule, shardId, hosts(regions.keySet())).map(regions::get).orElse(requester);
    return Future$.MODULE$.successful(chosen);
  }

  @Override
  public Future<Set<String>> rebalance(
      Map<ActorRef, IndexedSeq<String>> current, Set<String> inProgress) {
    if (current.size() < 2 && unlisted.isEmpty()) {
      return Future$.MODULE$.successful(Set.of());
    }
    Map<String, ActorRef> regions = regionsByNode(current.keySet());
    if (regions.size() < current.size()) {
      // A region belongs to a removed member or to an earlier start of a node, and can't answer.
      return Future$.MODULE$.successful(Set.of());
    }
    Map<String, List<String>> shards = new HashMap<>();
    regions.forEach(
        (node, region) -> shards.put(node, listOf(Objects.requireNonNull(current.get(region)))));
    List<ShardPlan.Host> hosts = hosts(regions.keySet());
    Set<String> misplaced = ShardPlan.misplaced(rule, shards, inProgress, hosts);
    boolean isIdle = misplaced.isEmpty() && ShardPlan.mayMove(shards.keySet(), inProgress, hosts);
    return Future$.MODULE$.successful(isIdle ? toDrop(shards) : misplaced);
  }

  /** A drop only stops the shard's entities; a later message starts them again. */
  private Set<String> toDrop(Map<String, List<String>> shards) {
    Set<String> away =
        shards.values().stream()
            .flatMap(List::stream)
            .filter(shard -> !shards.containsKey(shard))
            .collect(Collectors.toSet());
    return unlisted.stream()
        .flatMap(all -> all.among(away).stream())
        .limit(MAX_DROPS_PER_ROUND)
        .collect(Collectors.toSet());
  }

  private static List<String> listOf(IndexedSeq<String> shards) {
    List<String> list = new ArrayList<>();
    for (int i = 0; i < shards.length(); i++) {
      list.add(shards.apply(i));
    }
    return list;
  }

  private Map<String, ActorRef> regionsByNode(Collection<ActorRef> regions) {
    Map<Address, String> nodes = new HashMap<>();
    for (Member member : cluster.state().getMembers()) {
      nodeOf(member).ifPresent(node -> nodes.put(member.address(), node));
    }
    Map<String, ActorRef> byNode = new HashMap<>();
    for (ActorRef region : regions) {
      Address address = region.path().address();
      String node = nodes.get(address.hasLocalScope() ? cluster.selfAddress() : address);
      if (node != null) {
        byNode.put(node, region);
      }
    }
    return byNode;
  }

  private List<ShardPlan.Host> hosts(Set<String> withRegion) {
    Set<Member> unreachable = new HashSet<>(cluster.state().getUnreachable());
    Set<String> chosen = sclerotia.get();
    List<ShardPlan.Host> hosts = new ArrayList<>();
    for (Member member : cluster.state().getMembers()) {
      boolean fit = member.status().equals(MemberStatus.up()) && !unreachable.contains(member);
      if (fit) {
        nodeOf(member)
            .filter(withRegion::contains)
            .ifPresent(node -> hosts.add(new ShardPlan.Host(node, chosen.contains(node))));
      }
    }
    return hosts;
  }
}
