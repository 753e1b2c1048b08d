package io.mycelium.node.boot;

import io.mycelium.actors.agent.NodeAgent;
import io.mycelium.actors.agent.view.ClusterReach;
import io.mycelium.actors.agent.view.SporeFleetViews;
import io.mycelium.actors.event.Entities;
import io.mycelium.actors.fleet.ClusterMembership;
import io.mycelium.actors.fleet.FleetReply;
import io.mycelium.actors.fleet.FleetWaker;
import io.mycelium.actors.node.Capacity;
import io.mycelium.actors.node.NodeKind;
import io.mycelium.actors.node.NodeReply;
import io.mycelium.actors.registry.ComponentRegistry;
import io.mycelium.actors.registry.PolicedReleaseView;
import io.mycelium.actors.release.ObservationSigner;
import io.mycelium.actors.release.PolicyCache;
import io.mycelium.actors.release.ReleaseActor;
import io.mycelium.actors.release.RolloutWaker;
import io.mycelium.actors.spore.CardCapacity;
import io.mycelium.actors.spore.CardFacts;
import io.mycelium.actors.spore.CardSigner;
import io.mycelium.actors.spore.HoldingsFilter;
import io.mycelium.actors.spore.LogHead;
import io.mycelium.actors.spore.SporeBoard;
import io.mycelium.actors.task.FleetView;
import io.mycelium.actors.task.TaskActor;
import io.mycelium.actors.task.TaskWaker;
import io.mycelium.api.ComponentId;
import io.mycelium.api.NodeId;
import io.mycelium.api.TaskId;
import io.mycelium.api.VersionRange;
import io.mycelium.cluster.MutualTls;
import io.mycelium.cluster.NodeCertificates;
import io.mycelium.cluster.NodeIdentity;
import io.mycelium.distribution.peer.Transport;
import io.mycelium.distribution.release.ReleaseLog;
import io.mycelium.distribution.trust.PublicKeySet;
import io.mycelium.node.api.FleetApi;
import io.mycelium.node.api.Readiness;
import io.mycelium.node.api.actors.CacheOrders;
import io.mycelium.node.api.actors.LiveFleet;
import io.mycelium.node.api.actors.MemoryOrders;
import io.mycelium.node.api.http.HttpApi;
import io.mycelium.node.api.http.HttpSettings;
import io.mycelium.node.api.http.Routes;
import io.mycelium.node.api.http.Tokens;
import io.mycelium.node.identity.Expulsion;
import io.mycelium.node.identity.FleetCertificates;
import io.mycelium.node.operator.WardenException;
import io.mycelium.node.settings.DataPlaneSettings;
import io.mycelium.node.settings.NodeFolders;
import io.mycelium.node.settings.NodeSettings;
import io.mycelium.persistence.JournalUnavailableException;
import io.mycelium.persistence.h2.JournalReader;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.persistence.typed.PersistenceId;

/** The parts of a node that has joined the cluster: entities, hands and API, joined and started. */
final class LiveNode implements AutoCloseable {
  private static final Duration WAKE_EVERY = Duration.ofSeconds(1);
  private static final Duration ROLLOUTS_EVERY = Duration.ofSeconds(5);

  private final NodeId node;
  private final NodeHands hands;
  private final JournalReader journal;
  private final SporeBoard spores;
  private final ComponentRegistry registry;
  private final HttpApi http;
  private final Entities entities;
  private final ObservationSigner witness;
  private volatile Readiness readiness = new Readiness(false, "this node is starting");

  /**
   * What a node is made of.
   *
   * @param system the actor system, already a member
   * @param identity who the node is
   * @param tls how it proves that to others, and they to it
   * @param expulsion what it does about revoked nodes
   * @param folders where it keeps things
   * @param source the fleet's own folder of bundles
   * @param journal the connection file of the journal
   * @param root the fleet's root key
   * @param tokens who may use the API
   * @param http how the API is served
   */
  record Setup(
      ActorSystem<?> system,
      NodeIdentity identity,
      MutualTls tls,
      Expulsion expulsion,
      NodeFolders folders,
      Path source,
      Path journal,
      PublicKeySet root,
      Tokens tokens,
      HttpSettings http) {}

  private LiveNode(Setup setup, Consumer<String> ended) {
    ActorSystem<?> system = setup.system();
    NodeSettings settings = NodeSettings.from(system.settings().config());
    this.node = new NodeId(setup.identity().nodeId());
    this.spores = new SporeBoard(setup.expulsion().revoked()::has);
    this.journal = JournalReader.open(setup.journal());
    this.registry = new ComponentRegistry(ReleaseLog.rootedIn(setup.root()));
    PolicyCache policies = new PolicyCache(Entities.of(system), System::nanoTime);
    this.hands =
        new NodeHands(
            system,
            spores,
            registry,
            new NodeHands.Place(
                node,
                setup.folders(),
                setup.identity().host(),
                setup.source(),
                transport(setup.tls(), settings.dataPlane()),
                setup.expulsion(),
                settings));
    CardSigner signer =
        CardSigner.of(setup.identity().certificate().getPublicKey(), setup.identity().key());
    this.witness = witness(setup, signer);
    this.entities =
        FleetEntities.start(
            system,
            new FleetEntities.Ports(
                hands.asSeenByInstances(),
                registry,
                policies,
                new SporeFleetViews(
                    spores,
                    registry,
                    new PolicedReleaseView(registry, policies),
                    new ClusterReach(system),
                    Executors.newSingleThreadScheduledExecutor(
                        Thread.ofPlatform().daemon().name("fleet-views").factory())),
                setup.root(),
                keys(setup),
                witness,
                this::sclerotia,
                InstantSource.system(),
                System::nanoTime,
                journal::nanos));
    ActorRef<NodeAgent.Command> agent =
        hands.start(entities, witness, hands.sporePorts(signer), facts(setup, settings));
    NodeMetrics metrics = new NodeMetrics(system, spores, registry, hands);
    FleetApi api =
        LiveFleet.api(
            new LiveFleet.Parts(
                system,
                entities,
                journal,
                spores,
                hands.opinions(),
                registry,
                hands.access(),
                this::readiness,
                metrics::all,
                hands.swarms(),
                hands.releases()::witnesses,
                setup.expulsion()::obeyOfOthers,
                hands.asSeenByInstances()::settings,
                new CacheOrders(
                    node,
                    hands.cache().disk(),
                    hands.cache().usage(),
                    component ->
                        registry
                            .resolve(component, VersionRange.ANY)
                            .map(FleetView.ReleaseFacts::contentBytes)),
                new MemoryOrders(node, hands::memory, hands::measureHeap),
                System::nanoTime),
            agent);
    this.http = HttpApi.start(setup.http(), setup.tokens(), Routes.over(api));
    enter(system, entities, agent, settings, ended);
  }

  private static Transport transport(MutualTls tls, DataPlaneSettings settings) {
    Transport transport =
        switch (settings.protection()) {
          case TICKET -> Transport.plain();
          case TLS ->
              Transport.tls(tls.context(), certificate -> new NodeId(tls.nodeOf(certificate)));
        };
    return settings.compression() ? Transport.packing(transport) : transport;
  }

  /**
   * Starts all parts and returns when the fleet knows this start of the node.
   *
   * @param ended hears, later, why this process must end
   */
  static LiveNode start(Setup setup, Consumer<String> ended) {
    return new LiveNode(setup, ended);
  }

  private static ObservationSigner witness(Setup setup, CardSigner signer) {
    return new ObservationSigner(
        new ObservationSigner.Self(
            setup.identity().fleet(),
            signer,
            NodeCertificates.encoded(setup.identity().certificate())),
        InstantSource.system(),
        Entities.of(setup.system()));
  }

  private static FleetCertificates keys(Setup setup) {
    ClusterReach reach = new ClusterReach(setup.system());
    return new FleetCertificates(
        new NodeCertificates(setup.identity().fleet(), setup.identity().authority()),
        () -> reach.get().members());
  }

  private CardFacts facts(Setup setup, NodeSettings settings) {
    return new CardFacts(
        setup.identity().fleet(),
        NodeKind.RHIZOMORPH,
        settings.zone(),
        setup.identity().host(),
        hands.dataPort(),
        "",
        CardCapacity.NONE,
        HoldingsFilter.of(List.of()),
        false,
        new LogHead(0, ReleaseLog.rootedIn(setup.root()).head().root()));
  }

  private Set<String> sclerotia() {
    return spores.current().cards().values().stream()
        .filter(card -> card.facts().kind().isSclerotium())
        .map(card -> card.node().value())
        .collect(Collectors.toSet());
  }

  private void enter(
      ActorSystem<?> system,
      Entities entities,
      ActorRef<NodeAgent.Command> agent,
      NodeSettings settings,
      Consumer<String> ended) {
    NodeStart start =
        new NodeStart(system, entities, node, settings.startLimit(), System::nanoTime);
    Runtime jvm = Runtime.getRuntime();
    Capacity capacity =
        new Capacity(
            jvm.availableProcessors(),
            Math.min(jvm.maxMemory(), hands.memory().limits().hardBytes()),
            settings.cache().maxBytes());
    NodeReply.Started started =
        start.incarnation(UUID.randomUUID().toString(), settings.zone(), capacity);
    witness.begin(started.incarnation());
    FleetReply.Joined joined = start.join(started);
    String address = http.address().toString();
    agent.tell(
        new NodeAgent.Command.Describe(
            facts -> facts.withHttp(address).withStanding(joined.kind(), started.drained())));
    agent.tell(new NodeAgent.Command.Incarnated(started.incarnation()));
    system.systemActorOf(
        FleetWaker.create(entities, ClusterMembership::new, WAKE_EVERY),
        "fleet-waker",
        Props.empty());
    system.systemActorOf(
        TaskWaker.create(node, entities, this::openTasks, ClusterMembership::new, WAKE_EVERY),
        "task-waker",
        Props.empty());
    system.systemActorOf(
        RolloutWaker.create(entities, this::openRollouts, ROLLOUTS_EVERY),
        "rollout-waker",
        Props.empty());
    system.systemActorOf(
        NodeStanding.create(node, started.incarnation(), entities, agent, ended),
        "standing",
        Props.empty());
    awaitView(settings.startLimit());
    readiness = new Readiness(true, "incarnation " + started.incarnation());
  }

  private CompletionStage<List<ComponentId>> openRollouts() {
    String prefix = ReleaseActor.KEY.name() + PersistenceId.DefaultSeparator();
    return CompletableFuture.supplyAsync(
        () ->
            journal.openIds(prefix, prefix, RolloutWaker.MAX_WOKEN).stream()
                .map(id -> new ComponentId(id.substring(prefix.length())))
                .toList(),
        Thread::startVirtualThread);
  }

  private CompletionStage<List<TaskId>> openTasks(String after, int limit) {
    String prefix = TaskActor.KEY.name() + PersistenceId.DefaultSeparator();
    return CompletableFuture.supplyAsync(
        () ->
            journal.openIds(prefix, prefix + after, limit).stream()
                .map(id -> new TaskId(id.substring(prefix.length())))
                .toList(),
        Thread::startVirtualThread);
  }

  /**
   * Placement sees nodes by their cards and releases by the log, so a node that has both is ready.
   */
  private void awaitView(Duration limit) {
    CountDownLatch seen = new CountDownLatch(1);
    try (SporeBoard.Listening _ =
        spores.listen(
            () -> {
              if (isOnBoard()) {
                seen.countDown();
              }
            })) {
      if (!isOnBoard() && !seen.await(limit.toMillis(), TimeUnit.MILLISECONDS)) {
        throw new WardenException(
            "node %s did not hear its own card within %s".formatted(node.shortForm(), limit));
      }
      if (!hands.releases().await(limit)) {
        throw new WardenException(
            "node %s could not read the release log within %s. %s"
                .formatted(node.shortForm(), limit, registry.waitsFor()));
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new WardenException("the start was interrupted", e);
    }
  }

  /** Nothing may be changed while the log can't be reached, so the node is not ready then. */
  private Readiness readiness() {
    Readiness own = readiness;
    if (!own.ready()) {
      return own;
    }
    try {
      journal.check();
      String waits = registry.waitsFor();
      return waits.isEmpty()
          ? own
          : new Readiness(true, own.reason() + "; new releases wait, " + waits);
    } catch (JournalUnavailableException e) {
      return new Readiness(false, String.valueOf(e.getMessage()));
    }
  }

  private boolean isOnBoard() {
    return spores.current().cards().containsKey(node);
  }

  /** The entities of the fleet. */
  Entities entities() {
    return entities;
  }

  /** The port of the data plane. */
  int dataPort() {
    return hands.dataPort();
  }

  /** The port of the API. */
  int httpPort() {
    return http.port();
  }

  @Override
  public void close() {
    readiness = new Readiness(false, "this node is stopping");
    http.close();
    hands.close();
    journal.close();
  }
}
