package io.mycelium.node.boot;

import io.mycelium.actors.agent.NodeAgent;
import io.mycelium.actors.agent.slot.Slots;
import io.mycelium.actors.capability.Capability;
import io.mycelium.actors.instance.ComponentCommand;
import io.mycelium.actors.node.NodeKind;
import io.mycelium.actors.relay.RelayEndpoint;
import io.mycelium.actors.release.ObservationSigner;
import io.mycelium.actors.spore.CardCapacity;
import io.mycelium.actors.spore.CardFacts;
import io.mycelium.actors.spore.CardSigner;
import io.mycelium.actors.spore.HoldingsFilter;
import io.mycelium.actors.spore.LogHead;
import io.mycelium.actors.spore.NodeCard;
import io.mycelium.actors.witness.WitnessSet;
import io.mycelium.api.NotAvailableException.Facility;
import io.mycelium.cluster.NodeIdentity;
import io.mycelium.distribution.bundle.Manifest;
import io.mycelium.distribution.cache.Copies;
import io.mycelium.distribution.peer.BundleAccess;
import io.mycelium.fleet.api.ListPage;
import io.mycelium.fleet.api.NodeNames;
import io.mycelium.fleet.operator.WardenException;
import io.mycelium.fleet.routes.SettingsApi;
import io.mycelium.machine.settings.KubernetesSettings;
import io.mycelium.machine.settings.UncopiedLogs;
import io.mycelium.node.api.actors.MemoryOrders;
import io.mycelium.node.api.actors.PolicyFacts;
import io.mycelium.node.api.http.CacheRoutes;
import io.mycelium.node.api.http.RelayRoutes;
import io.mycelium.node.api.http.Route;
import io.mycelium.node.attempt.AttemptSlots;
import io.mycelium.node.erasure.LocalErasure;
import io.mycelium.node.link.Frame;
import io.mycelium.node.link.LinkCodec;
import io.mycelium.node.log.LogFolder;
import io.mycelium.node.log.RelayedLogs;
import io.mycelium.node.metrics.ComponentMetrics;
import io.mycelium.node.metrics.Latencies;
import io.mycelium.node.security.DeniedSlots;
import io.mycelium.node.security.PolicedSlots;
import io.mycelium.node.worker.LinkFacilities;
import io.mycelium.node.worker.LinkOrders;
import io.mycelium.node.worker.WorkerCard;
import io.mycelium.runtime.identity.ComponentIdentity;
import io.mycelium.runtime.port.SlotPorts;
import io.mycelium.runtime.port.StreamPort;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorRef;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The features of a worker: those of a member's agent, with the link in the place of the cluster.
 */
final class WorkerFeatures implements AutoCloseable {
  private static final Duration CHORES_EVERY = Duration.ofSeconds(1);
  private static final Duration CHECKS_EVERY = Duration.ofSeconds(10);
  private static final Duration RELEASES_EVERY = Duration.ofMinutes(1);
  private static final Duration CATCH_UP_LIMIT = Duration.ofSeconds(20);

  /** The fleet never sees this number. */
  private static final long OFFLINE_INCARNATION = 1;

  private static final Logger LOG = LoggerFactory.getLogger(WorkerFeatures.class);

  private final NodeContext context;
  private final WorkerSetup setup;
  private final CardSigner signer;
  private final FollowedReleases releases;
  private final WorkerWitnesses witnesses;
  private final RuntimeWiring runtime;
  private final AgentWiring agent;
  private final CacheWiring cache;
  private final PeerWiring peers;
  private final DownloadWiring downloads;
  private final WorkerStreams streams;
  private final WorkerFileWiring files;
  private final LogWiring logs;
  private final LinkFacilities remote;
  private final LinkOrders orders;
  private final ObservationSigner observations;
  private final WorkerCard card;
  private final OfflineWiring offline;

  /** Opens the cache and the runtime; contacts nobody. */
  WorkerFeatures(NodeContext context, WorkerSetup setup, OfflineWiring offline) {
    this.offline = offline;
    this.context = context;
    this.setup = setup;
    NodeIdentity identity = setup.identity();
    this.signer = CardSigner.of(identity.certificate().getPublicKey(), identity.key());
    this.releases = new FollowedReleases(context, setup.expulsion());
    this.witnesses = new WorkerWitnesses(context, setup.calls());
    this.runtime = new RuntimeWiring(context);
    this.agent = new AgentWiring(context, signer, runtime, releases);
    // Only members count as keepers of bundles.
    this.cache = new CacheWiring(context, _ -> Optional.of(Copies.Holders.ENOUGH));
    this.peers = new PeerWiring(context, cache.cache(), setup.transport(), signer);
    this.downloads =
        new DownloadWiring(context, cache.cache(), setup.directory().source(), CATCH_UP_LIMIT);
    this.streams = new WorkerStreams(context.node(), setup);
    this.files =
        new WorkerFileWiring(
            context,
            setup.members(),
            streams,
            holders -> downloads.metered(peers.search().among(holders)));
    this.logs = new LogWiring(context, files.store(), RelayedLogs.Relay.NONE);
    this.remote = new LinkFacilities(setup.calls(), offline.orders());
    this.orders =
        new LinkOrders(
            setup.calls(),
            agent.line()::tell,
            offline.orders(),
            () -> CoordinatedShutdown.get(context.system()).getShutdownReason().isPresent());
    this.observations = AgentWiring.observations(context, identity, setup.tls(), signer);
    CardFacts facts =
        new CardFacts(
            identity.fleet(),
            NodeKind.RHIZOMORPH,
            context.settings().zone(),
            setup.ip(),
            0,
            "",
            CardCapacity.NONE,
            HoldingsFilter.of(List.of()),
            false,
            new LogHead(0, context.registry().log().head().root()));
    this.card =
        new WorkerCard(
            signer,
            facts,
            context.spores().capabilities(),
            InstantSource.system(),
            setup.uplink()::send);
  }

  /** Finds the worker's capabilities. Blocks. */
  void probe() {
    CapabilityWiring.start(
        context,
        runtime::capabilities,
        () -> new Capability(KubernetesSettings.CAPABILITY, "a worker runs no k3s"),
        () -> setup.tls().certificate().getNotAfter().toInstant());
  }

  /** Starts the agent, and returns when tasks can be placed on the worker. */
  void start(long incarnation) throws InterruptedException {
    ActorRef<NodeAgent.Command> started = startAgent(incarnation);
    Duration limit = context.settings().startLimit();
    if (!releases.await(limit)) {
      throw new WardenException(
          "the worker could not read the release log within %s. %s"
              .formatted(limit, context.registry().waitsFor()));
    }
    started.tell(new NodeAgent.Command.Incarnated(incarnation));
    context.blocking().execute(offline::report);
  }

  /** Starts the agent and the standing orders in a process that has had no link. */
  void startOffline() {
    setup
        .members()
        .take(new Frame.View(List.of(), Set.of(), WitnessSet.NONE, List.of()), card.signed());
    startAgent(OFFLINE_INCARNATION).tell(new NodeAgent.Command.Incarnated(OFFLINE_INCARNATION));
    goOffline(OFFLINE_INCARNATION);
  }

  /** Runs the standing orders through the agent, which has this incarnation. */
  void goOffline(long incarnation) {
    offline.run(agent.line()::tell, incarnation);
  }

  private ActorRef<NodeAgent.Command> startAgent(long incarnation) {
    BundleAccess entitled = EntitledNodes.of(context);
    HeldBundles bundles =
        downloads.bundles(peers.search(), entitled, agent.line(), new Latencies());
    FacilityWiring facilities =
        new FacilityWiring(
            context,
            agent.line(),
            new ComponentMetrics(),
            peers.opinions(),
            runtime.programs(),
            this::ports);
    Slots slots =
        new AttemptSlots(runtime.slots(cache.cache(), facilities), files.attempts(), logs.folder());
    observations.begin(incarnation);
    ActorRef<NodeAgent.Command> started =
        agent.start(card.client(), RELEASES_EVERY, bundles, policed(slots), observations);
    cache.start(bundles);
    runtime.start();
    // The only copy of an offline run's log may wait here for months.
    logs.start(files.attempts(), remote, LogFolder::expireCopied);
    OrderlyStop.install(context, incarnation, started);
    context.repeatBlocking("following the witnesses", CHECKS_EVERY, witnesses::follow);
    context.repeat(CHORES_EVERY, CHORES_EVERY, this::chores);
    return started;
  }

  private void chores() {
    card.tick(setup.members().isMetered());
    streams.sweep();
    files.store().closeIdle();
  }

  private Slots policed(Slots slots) {
    PolicyFacts facts =
        new PolicyFacts(
            context.registry(),
            context.settings().isolation(),
            () -> new NodeNames(Map.of(context.node().value(), setup.name())),
            node -> context.card(node).map(NodeCard::facts));
    DeniedSlots denied = new DeniedSlots(remote, facts, context.node());
    context.repeatBlocking(
        "checking loaded components against the security policy",
        CHECKS_EVERY,
        () ->
            denied.evict(
                runtime.memory().slots(),
                (slot, why) ->
                    context
                        .instances()
                        .tell(
                            slot.component(), new ComponentCommand.Evict(slot.generation(), why))));
    return new PolicedSlots(slots, remote, facts, context.node(), denied);
  }

  private SlotPorts ports(Manifest manifest) {
    Map<Facility, Object> ports = remote.ports(manifest);
    StreamPort port = streams.exchange().port(manifest.component());
    ports.put(Facility.MESSAGING, port);
    ports.put(Facility.HTTP, port);
    ports.put(
        Facility.IDENTITY,
        new ComponentIdentity(
            ContextWiring.identity(setup.identity(), setup.tls(), signer), manifest.component()));
    return new SlotPorts(ports);
  }

  /** The most memory that components may hold. */
  long memoryLimitBytes() {
    return runtime.memory().limits().hardBytes();
  }

  /** A new session has begun. */
  void connected() {
    card.publishAll();
  }

  /** Takes a frame of the gateway. */
  void received(Frame frame) {
    switch (frame) {
      case Frame.Order order -> orders.order(order);
      case Frame.Run run -> orders.run(run);
      case Frame.Observe(var seen) -> observations.tell(seen);
      case Frame.Drained(boolean drained) -> {
        card.describe(facts -> facts.withStanding(facts.kind(), drained));
        card.publish();
      }
      case Frame.View view -> {
        setup.members().take(view, card.signed());
        witnesses.named(view.witnesses());
        inBackground(witnesses::follow);
      }
      case Frame.CallBack call -> inBackground(() -> streams.callBack(call));
      case Frame.Request request -> inBackground(() -> serve(request));
      default -> LOG.debug("ignored {}", frame.getClass().getSimpleName());
    }
  }

  private void inBackground(Runnable work) {
    var _ =
        CompletableFuture.runAsync(work, context.blocking())
            .whenComplete(
                (_, failure) -> {
                  if (failure != null) {
                    LOG.info("a request of the gateway failed: {}", failure.getMessage());
                  }
                });
  }

  private void serve(Frame.Request frame) {
    RelayEndpoint.Request request = LinkCodec.read(frame.body(), RelayEndpoint.Request.class);
    Consumer<RelayEndpoint.Answer> reply =
        answer ->
            setup
                .uplink()
                .send(
                    new Frame.Reply(
                        frame.number(), LinkCodec.write(RelayEndpoint.Answer.class, answer)));
    switch (request.route()) {
      case RelayedLogs.ROUTE -> reply.accept(logs.sources().serve(request));
      case LocalErasure.ROUTE ->
          reply.accept(
              new LocalErasure(files.folder(), logs.folder(), context.folders().attempts())
                  .serve(request));
      case UncopiedLogs.ROUTE -> {
        int count = new UncopiedLogs(context.folders()).finished().size();
        reply.accept(new RelayEndpoint.Answer(200, Integer.toString(count)));
      }
      case EnlistWiring.ROUTE ->
          EnlistWiring.accept(setup, request, reply, !offline.orders().isEmpty());
      default -> reply.accept(new RelayRoutes(routes()).serve(request));
    }
  }

  private List<Route> routes() {
    List<Route> routes =
        new ArrayList<>(
            CacheRoutes.over(
                cache.api(),
                new MemoryOrders(context.node(), runtime::memory, runtime::measureHeap)));
    routes.add(
        Route.of(
            SettingsApi.LIST_SETTINGS,
            request -> ListPage.of(context.live().list(request.query("key", "")))));
    return routes;
  }

  @Override
  public void close() {
    CompletableFuture<Void> programsEnd = runtime.endPrograms();
    streams.close();
    cache.close();
    files.close();
    runtime.close();
    programsEnd.join();
  }
}
