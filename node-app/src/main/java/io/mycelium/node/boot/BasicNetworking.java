package io.mycelium.node.boot;

import com.typesafe.config.Config;
import io.mycelium.api.NodeId;
import io.mycelium.cluster.ClusterProfile;
import io.mycelium.cluster.MemberCheck;
import io.mycelium.cluster.MutualTls;
import io.mycelium.cluster.ProvenDeath;
import io.mycelium.machine.lease.SplitResolver;
import io.mycelium.machine.settings.MemberSettings;
import io.mycelium.machine.warden.ControlLine;
import io.mycelium.machine.warden.MemberAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import org.apache.pekko.Done;
import org.apache.pekko.actor.ActorIdentity;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.BootstrapSetup;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.Identify;
import org.apache.pekko.actor.setup.ActorSystemSetup;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.SpawnProtocol;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.typed.Cluster;
import org.apache.pekko.cluster.typed.Join;
import org.apache.pekko.cluster.typed.JoinSeedNodes;
import org.apache.pekko.cluster.typed.SelfUp;
import org.apache.pekko.cluster.typed.Subscribe;
import org.apache.pekko.pattern.Patterns;

/** A node's membership in the cluster: it listens, joins, removes dead members, and leaves. */
public final class BasicNetworking implements AutoCloseable {
  private static final String PROTOCOL = "pekko";

  private final MemberSettings settings;
  private final MutualTls tls;
  private final ActorSystem<SpawnProtocol.Command> system;
  private final ActorRef<ProvenDeath.Command> provenDeath;
  private final CompletableFuture<Void> up = new CompletableFuture<>();

  /**
   * Starts to listen; does not join yet.
   *
   * @param admitted whether a node id may take part; asked at each handshake
   */
  public BasicNetworking(MemberSettings settings, Predicate<String> admitted) {
    this.settings = settings;
    this.tls = new MutualTls(settings.identity(), admitted);
    Config config =
        OldestVersionCheck.settings(settings.operator().resolveSibling(""))
            .withFallback(SplitResolver.settings(settings.config()));
    this.system =
        ActorSystem.create(
            SpawnProtocol.create(),
            ClusterProfile.SYSTEM,
            ActorSystemSetup.create(BootstrapSetup.create(config), tls.setup()));
    this.provenDeath = system.systemActorOf(ProvenDeath.create(), "proven-death", Props.empty());
    system.systemActorOf(MemberCheck.create(tls, provenDeath), "member-check", Props.empty());
    system.systemActorOf(awaitingUp(up), "await-up", Props.empty());
  }

  private static Behavior<SelfUp> awaitingUp(CompletableFuture<Void> up) {
    return Behaviors.setup(
        context -> {
          Cluster.get(context.getSystem())
              .subscriptions()
              .tell(Subscribe.create(context.getSelf(), SelfUp.class));
          return Behaviors.receiveMessage(
              event -> {
                up.complete(null);
                return Behaviors.stopped();
              });
        });
  }

  /** The actor system. */
  public ActorSystem<SpawnProtocol.Command> system() {
    return system;
  }

  /** The mutual TLS by which nodes authenticate each other. */
  MutualTls tls() {
    return tls;
  }

  /** The address at which other members reach this one. */
  public MemberAddress artery() {
    MemberAddress self = addressOf(Cluster.get(system).selfMember());
    return settings.address().isAdvertised() ? self : new MemberAddress(self.host(), self.port());
  }

  static MemberAddress addressOf(Member member) {
    Address address = member.address();
    return new MemberAddress(
        address.getHost().orElseThrow(),
        address.getPort().orElseThrow(),
        member.uniqueAddress().longUid());
  }

  /** Completes when this node is up. */
  CompletionStage<Void> whenUp() {
    return up;
  }

  /**
   * Joins the fleet.
   *
   * @param seeds the addresses of running members; empty to found the cluster
   * @return completes when this node is up
   */
  public CompletionStage<Void> join(List<MemberAddress> seeds) {
    Cluster cluster = Cluster.get(system);
    if (seeds.isEmpty()) {
      cluster.manager().tell(Join.create(cluster.selfMember().address()));
    } else {
      cluster
          .manager()
          .tell(new JoinSeedNodes(seeds.stream().map(BasicNetworking::pekko).toList()));
    }
    return up;
  }

  private static Address pekko(MemberAddress member) {
    return new Address(PROTOCOL, ClusterProfile.SYSTEM, member.host(), member.port());
  }

  /** Completes with whether a node at this address has answered within the limit. */
  CompletableFuture<Boolean> answers(MemberAddress member, Duration limit) {
    return finds(pekko(member) + "/system/cluster", limit);
  }

  /** The same for a node that is up, and so has started its shards. */
  CompletableFuture<Boolean> answersAsMember(MemberAddress member, Duration limit) {
    return finds(pekko(member) + "/system/sharding", limit);
  }

  private CompletableFuture<Boolean> finds(String actor, Duration limit) {
    var target = system.classicSystem().actorSelection(actor);
    return Patterns.ask(target, new Identify(0), limit)
        .handle(
            (answer, _) -> answer instanceof ActorIdentity found && found.getActorRef().isPresent())
        .toCompletableFuture();
  }

  /** Removes the member whose process a warden has reported dead. */
  public void dead(ControlLine.Dead dead) {
    MemberAddress artery = dead.artery();
    provenDeath.tell(
        new ProvenDeath.Command.Dead(artery.host(), artery.port(), artery.uid(), dead.node()));
  }

  /**
   * Removes nodes from the cluster, and closes their connections. The caller must have stopped
   * admitting them.
   */
  void expel(List<NodeId> nodes) {
    nodes.forEach(node -> provenDeath.tell(new ProvenDeath.Command.Expelled(node.value())));
    tls.endRefused();
  }

  /** Runs an action after the node has left the cluster, and before its actors stop. */
  public void beforeTermination(Runnable action) {
    CoordinatedShutdown.get(system)
        .addTask(
            CoordinatedShutdown.PhaseBeforeActorSystemTerminate(),
            "close the node",
            () ->
                CompletableFuture.runAsync(action, Thread::startVirtualThread)
                    .thenApply(closed -> Done.getInstance()));
  }

  /** Leaves the fleet in good order; completes when everything has stopped. */
  public CompletionStage<Void> leave() {
    return CoordinatedShutdown.get(system)
        .runAll(CoordinatedShutdown.clusterLeavingReason())
        .thenApply(done -> null);
  }

  @Override
  public void close() {
    leave().toCompletableFuture().join();
  }
}
