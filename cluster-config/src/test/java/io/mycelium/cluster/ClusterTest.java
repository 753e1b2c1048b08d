package io.mycelium.cluster;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.pekko.Done;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.BootstrapSetup;
import org.apache.pekko.actor.setup.ActorSystemSetup;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.cluster.sharding.ShardRegion;
import org.apache.pekko.cluster.sharding.typed.ClusterShardingQuery;
import org.apache.pekko.cluster.sharding.typed.GetClusterShardingStats;
import org.apache.pekko.cluster.sharding.typed.ShardingEnvelope;
import org.apache.pekko.cluster.sharding.typed.ShardingMessageExtractor;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding;
import org.apache.pekko.cluster.sharding.typed.javadsl.Entity;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityTypeKey;
import org.apache.pekko.cluster.typed.Cluster;
import org.apache.pekko.cluster.typed.Join;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Actor systems that join over real sockets with real certificates. */
class ClusterTest {
  private static final Duration LIMIT = Duration.ofSeconds(30);

  /** The profile's pause of the failure detector and the resolver's wait, which silence needs. */
  private static final Duration SILENCE = Duration.ofSeconds(5 + 7);

  private final TestFleet fleet = new TestFleet("home");
  private final List<ActorSystem<Void>> systems = new ArrayList<>();

  /** Two systems of one name are equal. */
  private final IdentityHashMap<ActorSystem<Void>, MutualTls> tls = new IdentityHashMap<>();

  private final Set<String> refused = ConcurrentHashMap.newKeySet();

  /**
   * Artery 1.7.0 waits without a limit for its streams, and after a handshake that failed they may
   * never end (apache/pekko 3247, mended by 3317). A node leaves its JVM then; a test goes on.
   */
  @AfterEach
  void stop() {
    systems.forEach(ActorSystem::terminate);
    systems.stream()
        .map(system -> system.getWhenTerminated().toCompletableFuture())
        .map(ended -> ended.completeOnTimeout(Done.getInstance(), 6, SECONDS))
        .toList()
        .forEach(CompletableFuture::join);
  }

  @Test
  void nodes_ofOneFleet_joinOverMutualTls() {
    ActorSystem<Void> first = start(fleet.newNode());
    ActorSystem<Void> second = start(fleet.newNode());
    join(first, first);
    join(second, first);
    awaitUp(first, 2);
    awaitUp(second, 2);
  }

  @Test
  void node_ofAnotherFleet_neverJoins() {
    ActorSystem<Void> first = start(fleet.newNode());
    ActorSystem<Void> stranger = start(new TestFleet("other").newNode());
    ActorSystem<Void> second = start(fleet.newNode());
    join(first, first);
    awaitUp(first, 1);
    join(stranger, first);
    join(second, first);
    awaitUp(first, 2);
    assertThat(Cluster.get(stranger).state().getMembers()).isEmpty();
  }

  @Test
  @Tag("slow")
  void death_whenProven_removesTheMemberLongBeforeSilenceWould() {
    ActorSystem<Void> first = start(fleet.newNode());
    NodeIdentity dying = fleet.newNode();
    ActorSystem<Void> second = start(dying);
    ActorSystem<Void> third = start(fleet.newNode());
    List.of(first, second, third).forEach(system -> join(system, first));
    awaitUp(first, 3);
    awaitUp(third, 3);
    Member member = Cluster.get(second).selfMember();
    var notice = dead(member, member.uniqueAddress().longUid(), dying.nodeId());

    long proven = System.nanoTime();
    provenDeath(first).tell(notice);
    provenDeath(third).tell(notice);
    awaitUp(first, 2);
    awaitUp(third, 2);
    assertThat(Duration.ofNanos(System.nanoTime() - proven)).isLessThan(SILENCE);
  }

  @Test
  @Tag("slow")
  void node_thatIsNotAdmittedAnyMore_isCutOffAndStaysAway() {
    NodeIdentity stolen = fleet.newNode();
    ActorSystem<Void> first = start(fleet.newNode());
    ActorSystem<Void> second = start(stolen);
    List.of(first, second).forEach(system -> join(system, first));
    awaitUp(first, 2);
    awaitUp(second, 2);

    refused.add(stolen.nodeId());
    // Nobody is told to remove it: it is gone because nothing of it is heard any more.
    Objects.requireNonNull(tls.get(first)).endRefused();
    await()
        .atMost(LIMIT)
        .untilAsserted(() -> assertThat(Cluster.get(first).state().getUnreachable()).hasSize(1));

    provenDeath(first).tell(new ProvenDeath.Command.Expelled(stolen.nodeId()));
    awaitUp(first, 1);
    ActorSystem<Void> thief = start(stolen);
    join(thief, first);
    ActorSystem<Void> third = start(fleet.newNode());
    join(third, first);
    awaitUp(first, 2);
    assertThat(Cluster.get(thief).state().getMembers()).isEmpty();
  }

  @Test
  void death_ofAnotherStartOrNodeAtTheAddress_doesNotConcernTheMember() {
    NodeIdentity node = fleet.newNode();
    Member member = Cluster.get(start(node)).selfMember();
    long uid = member.uniqueAddress().longUid();

    assertThat(dead(member, uid, node.nodeId()).concerns(member)).isTrue();
    assertThat(dead(member, 0, node.nodeId()).concerns(member)).isTrue();
    assertThat(dead(member, uid + 1, node.nodeId()).concerns(member)).isFalse();
    assertThat(dead(member, uid, fleet.newNode().nodeId()).concerns(member)).isFalse();
  }

  @Test
  void member_whoseIdIsNotThatOfItsCertificate_isRemoved() {
    ActorSystem<Void> first = start(fleet.newNode());
    ActorSystem<Void> honest = start(fleet.newNode());
    ActorSystem<Void> wrong = start(fleet.newNode(), fleet.newNode().nodeId());
    List.of(first, honest, wrong).forEach(system -> join(system, first));
    awaitUp(first, 3);

    first.systemActorOf(
        MemberCheck.create(Objects.requireNonNull(tls.get(first)), provenDeath(first)),
        "check",
        Props.empty());

    await()
        .atMost(LIMIT)
        .untilAsserted(
            () ->
                assertThat(Cluster.get(first).state().getMembers())
                    .extracting(Member::address)
                    .containsExactlyInAnyOrder(first.address(), honest.address()));
  }

  @Test
  void death_ofNobody_harmsNobody() {
    ActorSystem<Void> first = start(fleet.newNode());
    join(first, first);
    awaitUp(first, 1);
    provenDeath(first).tell(new ProvenDeath.Command.Dead("127.0.0.1", 1, 0, "nobody"));
    ActorSystem<Void> second = start(fleet.newNode());
    join(second, first);
    awaitUp(first, 2);
  }

  @Test
  @Tag("years")
  void homeShard_ofAnUnlistedNode_isDropped_andStartsAgainForAMessage() {
    ActorSystem<Void> first = start(fleet.newNode());
    ActorSystem<Void> second = start(fleet.newNode());
    List.of(first, second).forEach(system -> join(system, first));
    awaitUp(first, 2);
    awaitUp(second, 2);
    Set<String> listed = ConcurrentHashMap.newKeySet();
    listed.addAll(List.of("stays", "leaves"));
    Queue<String> starts = new ConcurrentLinkedQueue<>();
    ActorRef<String> region = homeRegion(first, listed, starts);
    var _ = homeRegion(second, listed, starts);
    listed.forEach(region::tell);
    await().atMost(LIMIT).until(() -> starts.size() == 2);

    listed.remove("leaves");
    // A shard that only moves is back within a round of the rebalance.
    await()
        .during(Duration.ofSeconds(2))
        .atMost(LIMIT)
        .untilAsserted(() -> assertThat(shards(first)).containsExactly("stays"));
    listed.add("leaves");
    region.tell("leaves");

    await().atMost(LIMIT).until(() -> starts.size() == 3);
    assertThat(starts).containsExactlyInAnyOrder("stays", "leaves", "leaves");
  }

  private static final EntityTypeKey<String> HOMES = EntityTypeKey.create(String.class, "Home");

  /** A message is the id of its entity and its shard. A check of the list is always due. */
  private static ActorRef<String> homeRegion(
      ActorSystem<Void> system, Set<String> listed, Queue<String> starts) {
    AtomicLong nanos = new AtomicLong();
    UnlistedShards unlisted =
        new UnlistedShards(
            () -> CompletableFuture.completedFuture(Set.copyOf(listed)),
            () -> nanos.addAndGet(UnlistedShards.CHECK_EVERY.toNanos()));
    Entity<String, ShardingEnvelope<String>> entity =
        Entity.of(
            HOMES,
            context -> {
              starts.add(context.getEntityId());
              return Behaviors.ignore();
            });
    return ClusterSharding.get(system)
        .init(
            entity
                .withMessageExtractor(
                    new ShardingMessageExtractor<String, String>() {
                      @Override
                      public String entityId(String message) {
                        return message;
                      }

                      @Override
                      public String shardId(String entityId) {
                        return entityId;
                      }

                      @Override
                      public String unwrapMessage(String message) {
                        return message;
                      }
                    })
                .withAllocationStrategy(FleetShards.home(system, Set::of, unlisted)));
  }

  private static List<String> shards(ActorSystem<Void> system) {
    ShardRegion.ClusterShardingStats stats =
        AskPattern.<ClusterShardingQuery, ShardRegion.ClusterShardingStats>ask(
                ClusterSharding.get(system).shardState(),
                replyTo -> new GetClusterShardingStats(HOMES, LIMIT, replyTo),
                LIMIT,
                system.scheduler())
            .toCompletableFuture()
            .join();
    return stats.getRegions().values().stream()
        .flatMap(region -> region.getStats().keySet().stream())
        .toList();
  }

  private ActorSystem<Void> start(NodeIdentity identity) {
    return start(identity, identity.nodeId());
  }

  private ActorSystem<Void> start(NodeIdentity identity, String claimedId) {
    Config config =
        ConfigFactory.parseString(
                "pekko.coordinated-shutdown.exit-jvm = off, pekko.cluster.jmx.enabled = off")
            .withFallback(ClusterProfile.LOCAL.member("127.0.0.1", 0, claimedId))
            .withFallback(ConfigFactory.load());
    MutualTls mutual = new MutualTls(identity, node -> !refused.contains(node));
    ActorSystem<Void> system =
        ActorSystem.create(
            Behaviors.empty(),
            ClusterProfile.SYSTEM,
            ActorSystemSetup.create(BootstrapSetup.create(config.resolve()), mutual.setup()));
    systems.add(system);
    tls.put(system, mutual);
    return system;
  }

  private static void join(ActorSystem<Void> system, ActorSystem<Void> seed) {
    Cluster.get(system).manager().tell(Join.create(Cluster.get(seed).selfMember().address()));
  }

  private static ProvenDeath.Command.Dead dead(Member member, long uid, String node) {
    Address address = member.address();
    return new ProvenDeath.Command.Dead(
        address.getHost().orElseThrow(), address.getPort().orElseThrow(), uid, node);
  }

  private static ActorRef<ProvenDeath.Command> provenDeath(ActorSystem<Void> system) {
    return system.systemActorOf(ProvenDeath.create(), "proven-death", Props.empty());
  }

  private static void awaitUp(ActorSystem<Void> system, int count) {
    await()
        .atMost(LIMIT)
        .untilAsserted(
            () ->
                assertThat(Cluster.get(system).state().getMembers())
                    .hasSize(count)
                    .allMatch(member -> member.status().equals(MemberStatus.up())));
  }
}
