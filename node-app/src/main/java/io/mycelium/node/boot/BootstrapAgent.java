package io.mycelium.node.boot;

import io.mycelium.actors.agent.peer.PeerEndpoints;
import io.mycelium.actors.agent.view.ClusterReach;
import io.mycelium.actors.event.Entities;
import io.mycelium.actors.spore.SporeBoard;
import io.mycelium.actors.worker.WorkerBoard;
import io.mycelium.api.NodeId;
import io.mycelium.cluster.NodeIdentity;
import io.mycelium.distribution.Deadline;
import io.mycelium.fleet.operator.OperatorWords;
import io.mycelium.fleet.operator.WardenException;
import io.mycelium.machine.identity.Expulsion;
import io.mycelium.machine.identity.FleetDirectory;
import io.mycelium.machine.identity.NodeNameFiles;
import io.mycelium.machine.identity.RevokedNodes;
import io.mycelium.machine.journal.JournalSetup;
import io.mycelium.machine.lease.LeaseKeeper;
import io.mycelium.machine.settings.MemberSettings;
import io.mycelium.machine.settings.NodeAddress;
import io.mycelium.machine.settings.NodeFolders;
import io.mycelium.machine.settings.NodeSettings;
import io.mycelium.machine.warden.ControlLine;
import io.mycelium.machine.warden.NodeChannel;
import io.mycelium.machine.warden.StartWait;
import io.mycelium.node.wiring.LocalNode;
import io.mycelium.node.wiring.NodeContext;
import io.mycelium.node.wiring.RunningNode;
import io.mycelium.node.worker.WorkerNode;
import io.mycelium.persistence.plugin.SystemStore;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorSystem;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts a node in this process: joins the fleet, serves the API, reports READY, and then executes
 * the warden's commands.
 */
public final class BootstrapAgent implements RunningNode {
  private static final Duration LOOK_AGAIN = Duration.ofMillis(100);
  private static final Logger LOG = LoggerFactory.getLogger(BootstrapAgent.class);

  private final BasicNetworking networking;
  private final LiveNode node;

  private BootstrapAgent(BasicNetworking networking, LiveNode node) {
    this.node = node;
    this.networking = networking;
  }

  /** A callback that runs inside a started node. */
  @FunctionalInterface
  public interface Visitor {
    /** Does the work; the node leaves the fleet when this method returns. */
    void visit(ActorSystem<?> system, Entities entities);
  }

  /** Runs a node until its warden, or a successor of it, tells it to stop. */
  public static void run(NodeChannel channel) {
    RunningNode node =
        begin(
            channel,
            (fleet, order) ->
                fleet.identity(order.name()).isWorker()
                    ? WorkerNode.start(fleet, order, channel)
                    : start(fleet, order, channel));
    channel.follow(
        order -> {
          if (order instanceof ControlLine.Prepare(var step)) {
            Thread.startVirtualThread(() -> channel.report(node.prepare(step)));
          } else {
            node.obey(order);
          }
        });
    node.stop();
  }

  /** Runs a node until the visitor returns. */
  public static void run(NodeChannel channel, Visitor visitor) {
    BootstrapAgent agent = begin(channel, (fleet, order) -> start(fleet, order, channel));
    try {
      visitor.visit(agent.networking.system(), Entities.of(agent.networking.system()));
    } finally {
      agent.stop();
    }
  }

  private static <T> T begin(
      NodeChannel channel, BiFunction<FleetDirectory, ControlLine.Run, T> start) {
    ControlLine.Run order = channel.awaitRun();
    try {
      FleetDirectory fleet =
          FleetDirectory.open(Path.of(order.fleetDirectory()))
              .orElseThrow(
                  () -> new WardenException(order.fleetDirectory() + " is not a fleet directory"));
      return start.apply(fleet, order);
    } catch (RuntimeException e) {
      channel.report(new ControlLine.Refused(OperatorWords.of(e)));
      throw e;
    }
  }

  private static BootstrapAgent start(
      FleetDirectory fleet, ControlLine.Run order, NodeChannel channel) {
    NodeIdentity identity = fleet.identity(order.name());
    NodeAddress address = NodeAddress.of(fleet, order.name());
    MemberSettings settings =
        new MemberSettings(
            order.name(),
            identity,
            address,
            Path.of(order.journal()),
            fleet.root().resolve(FleetDirectory.OPERATOR_FILE));
    RevokedNodes revoked = RevokedNodes.open(fleet.revoked());
    fleet
        .revocation(order.name())
        .ifPresent(
            why -> {
              throw new WardenException(why);
            });
    // Any unrevoked node may join; the TLS provider has already verified its certificate.
    BasicNetworking networking = new BasicNetworking(settings, id -> !revoked.has(new NodeId(id)));
    NodeExit exit = new NodeExit(fleet, order.name(), LeaseKeeper::halt, networking::leave);
    Consumer<String> ended = exit::ended;
    Consumer<String> lasting = reason -> channel.report(exit.held(reason));
    boolean embedded = JournalSetup.current(fleet.root()).isEmpty();
    Optional<JournalWatch> watch =
        embedded
            ? Optional.empty()
            : Optional.of(watch(networking, fleet.node(order.name()), lasting));
    Optional<MachineWiring> machine = Optional.empty();
    if (address.isAdvertised()) {
      machine = Optional.of(new MachineWiring(fleet, settings, networking, revoked));
      ClusterKeeper keeper = machine.get().start(ended, lasting);
      awaitMachines(networking, keeper, fleet.node(order.name()), address);
      refuseTwin(networking, order.name(), lasting);
    } else {
      awaitUp(
          startLimit(networking),
          networking.join(order.seeds()),
          "at " + order.seeds(),
          () -> false);
    }
    watch.ifPresent(JournalWatch::start);
    Expulsion expulsion =
        new Expulsion(new NodeId(identity.nodeId()), revoked, networking::expel, ended);
    LocalNode self = LocalNode.of(fleet, settings, networking.tls(), expulsion);
    LiveNode node =
        new LiveNode(
            context(networking.system(), self, machine),
            order.httpPort(),
            machine,
            ended,
            // Copies of a loopback fleet form separate clusters; only the journal reveals them.
            embedded || address.isAdvertised() ? ended : lasting.andThen(ended));
    networking.beforeTermination(node::close);
    channel.report(
        new ControlLine.Ready(
            identity.nodeId(), networking.artery(), node.dataPort(), node.httpPort()));
    return new BootstrapAgent(networking, node);
  }

  private static NodeContext context(
      ActorSystem<?> system, LocalNode self, Optional<MachineWiring> machine) {
    ClusterReach cluster = new ClusterReach(system);
    return NodeContext.of(
        system,
        self,
        new SporeBoard(self.expulsion().revoked()::has),
        new NodeContext.Fleet(
            Entities.of(system),
            cluster,
            new PeerEndpoints(system, cluster::home, cluster::isArriving),
            machine.map(own -> own.roster().workers()).orElseGet(WorkerBoard::new),
            NodeNameFiles.cached(self.directory(), self.name(), InstantSource.system())));
  }

  /** Checks a store outside of the fleet early, so that a refused node disturbs no cluster. */
  private static JournalWatch watch(
      BasicNetworking networking, Path node, Consumer<String> lasting) {
    JournalWatch watch =
        new JournalWatch(
            SystemStore.of(networking.system()),
            new NodeFolders(node).seenEvent(),
            lasting,
            LeaseKeeper::halt);
    var _ = watch.check();
    networking.beforeTermination(watch::save);
    return watch;
  }

  private static void refuseTwin(
      BasicNetworking networking, String name, Consumer<String> lasting) {
    Optional<String> refusal = Twins.refusal(networking, name);
    if (refusal.isPresent()) {
      lasting.accept(refusal.get());
      throw new WardenException(refusal.get());
    }
  }

  private static void awaitMachines(
      BasicNetworking networking, ClusterKeeper keeper, Path node, NodeAddress address) {
    String others = "of the other machines, which must reach it at " + address.ip();
    String unjoined =
        "it has not joined the cluster %s; check the network between them".formatted(others);
    StartWait.during(
        node,
        () -> keeper.badLink().orElse(unjoined),
        () ->
            awaitUp(
                startLimit(networking),
                networking.whenUp(),
                others,
                () -> keeper.badLink().isPresent()));
  }

  private static Duration startLimit(BasicNetworking networking) {
    return NodeSettings.from(networking.system().settings().config()).startLimit();
  }

  /** The limit begins anew while the node stays out on purpose, where a restart would not help. */
  static void awaitUp(
      Duration limit, CompletionStage<Void> up, String which, BooleanSupplier staysOut) {
    Deadline deadline = Deadline.after(limit);
    while (!up.thenApply(_ -> true)
        .toCompletableFuture()
        .completeOnTimeout(false, LOOK_AGAIN.toMillis(), TimeUnit.MILLISECONDS)
        .join()) {
      if (staysOut.getAsBoolean()) {
        deadline = Deadline.after(limit);
      } else if (deadline.isOver()) {
        throw new WardenException(
            "the node did not join the cluster %s within %s (mycelium.start-limit)"
                .formatted(which, limit));
      }
    }
  }

  @Override
  public void obey(ControlLine line) {
    switch (line) {
      case ControlLine.Dead dead -> networking.dead(dead);
      case ControlLine.Stop stop -> stop();
      case ControlLine.Run run -> LOG.warn("this node is already running; refused {}", run.name());
      case ControlLine.Ready _,
          ControlLine.Refused _,
          ControlLine.Prepare _,
          ControlLine.Prepared _ ->
          LOG.warn("ignored an unexpected line of the warden: {}", line);
    }
  }

  @Override
  public ControlLine.Prepared prepare(ControlLine.Step step) {
    return node.prepare(step);
  }

  @Override
  public void stop() {
    node.handOver();
    networking.close();
  }
}
