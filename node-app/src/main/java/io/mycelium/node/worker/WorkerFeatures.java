package io.mycelium.node.worker;

import io.mycelium.actors.agent.NodeAgent;
import io.mycelium.actors.agent.file.FileNodes;
import io.mycelium.actors.agent.view.SporeFleetViews;
import io.mycelium.actors.capability.Capability;
import io.mycelium.actors.node.Capacity;
import io.mycelium.actors.relay.RelayEndpoint;
import io.mycelium.actors.witness.WitnessSet;
import io.mycelium.api.NodeId;
import io.mycelium.distribution.cache.Copies;
import io.mycelium.fleet.operator.WardenException;
import io.mycelium.machine.identity.FleetMember;
import io.mycelium.machine.settings.KubernetesSettings;
import io.mycelium.machine.warden.ControlLine;
import io.mycelium.node.agent.AgentAssembly;
import io.mycelium.node.agent.OrderlyStop;
import io.mycelium.node.attempt.AttemptStore;
import io.mycelium.node.bundle.EntitledNodes;
import io.mycelium.node.file.LocalFiles;
import io.mycelium.node.link.Frame;
import io.mycelium.node.link.LinkCodec;
import io.mycelium.node.log.LogFolder;
import io.mycelium.node.log.RelayedLogs;
import io.mycelium.node.rotation.NodeAuthority;
import io.mycelium.node.wiring.NodeContext;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorRef;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The features of a worker: those of a member's agent, with the link in the place of the cluster.
 */
final class WorkerFeatures implements AutoCloseable {
  private static final Duration CHORES_EVERY = Duration.ofSeconds(1);
  private static final Duration CHECKS_EVERY = Duration.ofSeconds(10);
  private static final Duration EXPIRE_EVERY = Duration.ofMinutes(10);

  /** Only copied logs expire: the only copy of an offline run's log may wait here for months. */
  private static final AgentAssembly.Upkeep UPKEEP =
      new AgentAssembly.Upkeep(
          Duration.ofMinutes(1), CHECKS_EVERY, Duration.ofSeconds(20), LogFolder::expireCopied);

  /** The fleet never sees this number. */
  private static final long OFFLINE_INCARNATION = 1;

  private static final Logger LOG = LoggerFactory.getLogger(WorkerFeatures.class);

  private final NodeContext context;
  private final WorkerLink link;
  private final OfflineWiring offline;
  private final AgentAssembly agent;
  private final WorkerWitnesses witnesses;
  private final WorkerStreams streams;
  private final WorkerFiles files;
  private final LinkOrders orders;
  private final RelayedRequests requests;
  private final WorkerCard card;

  /** Opens the cache and the runtime without connecting. {@code stop} ends the process in order. */
  WorkerFeatures(NodeContext context, WorkerLink link, OfflineWiring offline, Runnable stop) {
    InstantSource clock = InstantSource.system();
    this.context = context;
    this.link = link;
    this.offline = offline;
    this.witnesses = new WorkerWitnesses(context, link.calls());
    // Only members count as keepers of bundles.
    Copies copies = _ -> Optional.of(Copies.Holders.ENOUGH);
    this.agent =
        new AgentAssembly(
            context,
            new AgentAssembly.Sources(link.transport(), copies, this::fileNodes, this::fileNames));
    this.streams = new WorkerStreams(context.self(), link.members());
    LocalFiles local = agent.files();
    this.files =
        new WorkerFiles(
            local.folder(), local.fleet(), streams, System::nanoTime, link.calls()::isOffline);
    context.repeatBlocking(
        "deleting old files",
        EXPIRE_EVERY,
        () -> files.expire(context.folders().settledClock().ago(local.limits().retention())));
    context.repeatBlocking(
        "deleting abandoned downloads",
        EXPIRE_EVERY,
        () -> local.fleet().fetcher().early().dropIdle(EXPIRE_EVERY));
    RelayedLogs logs = new RelayedLogs(agent.logs(), files, RelayedLogs.Relay.NONE, clock);
    NodeAuthority authority = NodeAuthority.ofWorker(context, link.members()::roster);
    this.requests = new RelayedRequests(context, agent, logs, offline.orders(), authority, stop);
    this.orders =
        new LinkOrders(link.calls(), context.agent()::tell, offline.orders(), context::isStopping);
    this.card =
        new WorkerCard(
            context.self().signer(),
            agent.firstFacts(0),
            context.spores().capabilities(),
            clock,
            link.uplink()::send);
  }

  /** Only the ids matter, since a worker chooses no places for copies. */
  private FileNodes fileNodes() {
    SporeFleetViews.Reach now = context.reach().get();
    Map<NodeId, FileNodes.Node> reachable = new HashMap<>();
    Stream.concat(now.reachable().stream(), Stream.of(context.node()))
        .forEach(node -> reachable.put(node, new FileNodes.Node("", "", false, 0)));
    return new FileNodes(context.node(), reachable, now.members().size());
  }

  private Map<NodeId, String> fileNames() {
    return link.members().roster().stream()
        .collect(Collectors.toMap(each -> new NodeId(each.id()), FleetMember::name));
  }

  /** Finds the worker's capabilities. Blocks. */
  void probe() {
    agent.probe(() -> new Capability(KubernetesSettings.CAPABILITY, "a worker runs no k3s"));
  }

  Capacity capacity() {
    return agent.capacity();
  }

  /** Starts the agent, and returns when tasks can be placed on the worker. */
  void start(long incarnation) throws InterruptedException {
    ActorRef<NodeAgent.Command> started = startAgent(incarnation);
    Duration limit = context.settings().startLimit();
    if (!agent.releases().await(limit)) {
      throw new WardenException(
          agent.releases().isRefused()
              ? context.registry().waitsFor()
                  + "; if the fleet was restored from a backup, run 'mycelium down', 'mycelium journal accept-restore' and 'mycelium up' here"
              : "the worker could not read the release log within %s. %s"
                  .formatted(limit, context.registry().waitsFor()));
    }
    started.tell(new NodeAgent.Command.Incarnated(incarnation));
    context.blocking().execute(offline::report);
  }

  /** Starts the agent and the standing orders in a process that has had no link. */
  void startOffline() {
    link.members()
        .take(new Frame.View(List.of(), Set.of(), WitnessSet.NONE, List.of()), card.signed());
    startAgent(OFFLINE_INCARNATION).tell(new NodeAgent.Command.Incarnated(OFFLINE_INCARNATION));
    goOffline(OFFLINE_INCARNATION);
  }

  /** Runs the standing orders through the agent, which has this incarnation. */
  void goOffline(long incarnation) {
    offline.run(context.agent()::tell, incarnation);
  }

  private ActorRef<NodeAgent.Command> startAgent(long incarnation) {
    LinkFacilities remote = new LinkFacilities(link.calls(), offline.orders());
    // A fleet takes workers only when all its nodes read events with files.
    AttemptStore attempts = agent.files().attempts(files);
    AgentAssembly.Ports ports =
        new AgentAssembly.Ports(
            card.client(),
            EntitledNodes.of(context),
            streams.exchange(),
            remote::ports,
            remote,
            attempts,
            remote,
            remote::offer);
    agent.observations().begin(incarnation);
    ActorRef<NodeAgent.Command> started = agent.start(ports, UPKEEP).agent();
    OrderlyStop.install(context, incarnation, started);
    context.repeatBlocking("following the witnesses", CHECKS_EVERY, witnesses::follow);
    context.repeat(CHORES_EVERY, CHORES_EVERY, this::chores);
    return started;
  }

  private void chores() {
    card.tick(link.members().isMetered());
    streams.sweep();
    files.closeIdle();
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
      case Frame.Observe(var seen) -> agent.observations().tell(seen);
      case Frame.Drained(boolean drained) -> {
        card.describe(facts -> facts.withStanding(facts.kind(), drained));
        card.publish();
      }
      case Frame.View view -> {
        link.members().take(view, card.signed());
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
    requests.serve(
        request,
        answer ->
            link.uplink()
                .send(
                    new Frame.Reply(
                        frame.number(), LinkCodec.write(RelayEndpoint.Answer.class, answer))));
  }

  @Override
  public void close() {
    agent.close(streams::close);
  }

  ControlLine.Prepared prepare(ControlLine.Step step) {
    return agent.prepare(step);
  }

  NodeAuthority authority() {
    return requests.authority();
  }
}
