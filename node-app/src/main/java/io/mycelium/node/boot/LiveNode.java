package io.mycelium.node.boot;

import io.mycelium.actors.agent.NodeAgent;
import io.mycelium.actors.fleet.FleetReply;
import io.mycelium.actors.node.NodeReply;
import io.mycelium.actors.spore.SporeBoard;
import io.mycelium.fleet.api.Readiness;
import io.mycelium.fleet.operator.WardenException;
import io.mycelium.machine.journal.OldestVersion;
import io.mycelium.machine.warden.ControlLine;
import io.mycelium.machine.warden.StartWait;
import io.mycelium.node.agent.OrderlyStop;
import io.mycelium.node.api.http.HttpApi;
import io.mycelium.node.api.http.HttpSettings;
import io.mycelium.node.api.http.Route;
import io.mycelium.node.gateway.KnownRoster;
import io.mycelium.node.join.JoinRoutes;
import io.mycelium.node.wiring.NodeContext;
import io.mycelium.persistence.plugin.SystemStore;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorRef;

/** A node that has joined the cluster: starts its features, entities and API, and becomes ready. */
final class LiveNode implements AutoCloseable {
  private final NodeContext context;

  private final NodeFeatures features;
  private final MemberApi api;
  private final HttpApi http;
  private final HandoverWiring handover;
  private volatile Readiness readiness = new Readiness(false, "this node is starting");

  /**
   * Starts all parts and returns when the fleet knows this start of the node.
   *
   * @param machine present if the node has an advertised address
   * @param ended is called later with the reason if this process must end
   * @param superseded is called instead if the reason is a newer start of the node
   */
  LiveNode(
      NodeContext context,
      int httpPort,
      Optional<MachineWiring> machine,
      Consumer<String> ended,
      Consumer<String> superseded) {
    this.context = context;
    SettingWiring live = new SettingWiring(context);
    // INVARIANT: before the entities start, which may write what an older program can't read.
    new OldestVersion(context.self().directory(), SystemStore.of(context.system()).records())
        .raiseAtStart();
    HttpSettings listeners = ApiWiring.settings(context, httpPort);
    Optional<KnownRoster> roster = machine.map(MachineWiring::roster);
    this.features = new NodeFeatures(context, listeners, roster);
    EntityWiring entities =
        new EntityWiring(
            context,
            features.taskMetrics.and(features.pace).and(features.taskWatch),
            features.gateway,
            features.presence);
    FleetEntities regions =
        entities.start(features.agent.observations(), features.agent.files().fleet());
    ActorRef<NodeAgent.Command> agent = features.start();

    this.api = new MemberApi(context, features, roster, agent, this::started);
    List<Route> ofMachine = machine.map(MachineWiring::routes).orElseGet(JoinRoutes::refusing);
    this.http = api.listen(listeners, ofMachine, regions, live.start());

    long incarnation = join(agent);
    OrderlyStop.install(context, incarnation, agent);
    this.handover = new HandoverWiring(context, features, roster);
    handover.runOnSignal();
    entities.startWakers(features.open);
    entities.followTasks(api.tasks());
    context.spawn(
        "standing",
        NodeStanding.create(
            context.node(), incarnation, context.entities(), agent, ended, superseded));
    StartWait.during(
        context.self().directory().node(context.self().name()),
        () -> "it lacks the fleet's cards or its release log. " + context.registry().waitsFor(),
        () -> awaitView(context.settings().startLimit()));
    entities.askForUptime();
    api.start();
    features.kubernetes.start();
    features.gateway.start();
    features.security.recordSettings();
    readiness = new Readiness(true, "incarnation " + incarnation);
  }

  /** Records this start with the node's entity and the fleet; returns the new incarnation. */
  private long join(ActorRef<NodeAgent.Command> agent) {
    NodeStart start = new NodeStart(context);
    NodeReply.Started started = start.incarnation(features.agent.capacity());
    features.agent.observations().begin(started.incarnation());
    FleetReply.Joined joined = start.join(started);
    String address = http.address().toString();
    agent.tell(
        new NodeAgent.Command.Describe(
            facts -> facts.withHttp(address).withStanding(joined.kind(), started.drained())));
    agent.tell(new NodeAgent.Command.Incarnated(started.incarnation()));
    return started.incarnation();
  }

  /** Waits for this node's own card and for the release log, both of which placement needs. */
  private void awaitView(Duration limit) {
    CountDownLatch seen = new CountDownLatch(1);
    try (SporeBoard.Listening _ =
        context
            .spores()
            .listen(
                () -> {
                  if (isOnBoard()) {
                    seen.countDown();
                  }
                })) {
      if (!isOnBoard() && !seen.await(limit.toMillis(), TimeUnit.MILLISECONDS)) {
        throw new WardenException(
            "node %s did not receive its own card by gossip within %s"
                .formatted(context.node().shortForm(), limit));
      }
      if (!features.agent.releases().await(limit)) {
        throw new WardenException(
            "node %s could not read the release log. %s"
                .formatted(context.node().shortForm(), context.registry().waitsFor()));
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new WardenException("the start was interrupted", e);
    }
  }

  /** Whether the node has finished its start, and has not begun to leave the cluster. */
  private Readiness started() {
    return context.isStopping() ? new Readiness(false, "this node is stopping") : readiness;
  }

  private boolean isOnBoard() {
    return context.spores().current().cards().containsKey(context.node());
  }

  /** Gives this machine's last copies to other members, while the node still works. Blocks. */
  void handOver() {
    if (!context.isStopping()) {
      handover.run();
    }
  }

  ControlLine.Prepared prepare(ControlLine.Step step) {
    return features.agent.prepare(step);
  }

  /** The port of the data plane. */
  int dataPort() {
    return features.dataPlane.port();
  }

  /** The port of the API. */
  int httpPort() {
    return http.port();
  }

  @Override
  public void close() {
    http.close();
    features.close();
    api.close();
  }
}
