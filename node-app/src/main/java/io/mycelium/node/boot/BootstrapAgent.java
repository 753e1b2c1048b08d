package io.mycelium.node.boot;

import io.mycelium.actors.event.Entities;
import io.mycelium.api.NodeId;
import io.mycelium.cluster.NodeIdentity;
import io.mycelium.fleet.api.ApiToken;
import io.mycelium.fleet.api.Principal;
import io.mycelium.fleet.api.Role;
import io.mycelium.fleet.operator.OperatorWords;
import io.mycelium.fleet.operator.WardenException;
import io.mycelium.machine.identity.Endorsement;
import io.mycelium.machine.identity.Expulsion;
import io.mycelium.machine.identity.FleetDirectory;
import io.mycelium.machine.identity.NodeNameFiles;
import io.mycelium.machine.identity.RevokedNodes;
import io.mycelium.machine.journal.CassandraSetup;
import io.mycelium.machine.settings.MemberSettings;
import io.mycelium.machine.settings.NodeAddress;
import io.mycelium.machine.settings.NodeFolders;
import io.mycelium.machine.settings.NodeSettings;
import io.mycelium.machine.warden.ControlLine;
import io.mycelium.machine.warden.KeptPort;
import io.mycelium.machine.warden.NodeChannel;
import io.mycelium.machine.warden.WardenState;
import io.mycelium.node.api.http.HttpSettings;
import io.mycelium.node.api.http.Route;
import io.mycelium.node.api.http.Tokens;
import io.mycelium.node.join.JoinRoutes;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorSystem;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts a node in this process: joins the fleet, serves the API, reports READY, and then executes
 * the warden's commands.
 */
public final class BootstrapAgent implements RunningNode {
  private static final Logger LOG = LoggerFactory.getLogger(BootstrapAgent.class);

  private final BasicNetworking networking;
  private final LiveNode node;

  private BootstrapAgent(BasicNetworking networking, LiveNode node) {
    this.networking = networking;
    this.node = node;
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
    channel.follow(node::obey);
    node.stop();
  }

  /** Runs a node until the visitor returns. */
  public static void run(NodeChannel channel, Visitor visitor) {
    BootstrapAgent agent = begin(channel, (fleet, order) -> start(fleet, order, channel));
    try {
      visitor.visit(agent.networking.system(), agent.node.entities());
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
    Consumer<String> ended =
        reason -> {
          LOG.error("this node is exiting: {}", reason);
          var _ = networking.leave();
        };
    Consumer<String> lasting = reason -> channel.report(new ControlLine.Refused(reason, true));
    boolean embedded = CassandraSetup.current(fleet.root()).isEmpty();
    List<Route> machineRoutes;
    NodeSetup.Workers workers = NodeSetup.Workers.none();
    if (address.isAdvertised()) {
      MachineWiring machine = new MachineWiring(fleet, settings, networking, revoked);
      machine.start(ended, lasting);
      awaitUp(
          networking,
          networking.whenUp(),
          "of the other machines, which must reach it at " + address.ip());
      refuseTwin(networking, order.name(), lasting);
      machineRoutes = machine.routes();
      workers = machine.workers();
    } else {
      awaitUp(networking, networking.join(order.seeds()), "at " + order.seeds());
      machineRoutes = JoinRoutes.refusing();
    }
    LiveNode node =
        LiveNode.start(
            new NodeSetup(
                networking.system(),
                identity,
                networking.tls(),
                new Expulsion(new NodeId(identity.nodeId()), revoked, networking::expel, ended),
                new NodeFolders(fleet.node(order.name())),
                fleet.source(),
                fleet.rootPublicKeyFor(order.name()),
                Endorsement.trustOf(fleet, identity),
                fleet.archives(),
                tokens(fleet, order.name()),
                HttpSettings.loopback(order.httpPort()),
                new KeptPort(fleet.root(), order.name()),
                NodeNameFiles.cached(fleet, order.name(), InstantSource.system()),
                address,
                machineRoutes,
                workers),
            ended,
            // Copies of a loopback fleet form separate clusters; only the journal reveals them.
            embedded || address.isAdvertised() ? ended : lasting.andThen(ended));
    networking.beforeTermination(node::close);
    channel.report(
        new ControlLine.Ready(
            identity.nodeId(), networking.artery(), node.dataPort(), node.httpPort()));
    return new BootstrapAgent(networking, node);
  }

  private static void refuseTwin(
      BasicNetworking networking, String name, Consumer<String> lasting) {
    Optional<String> refusal = Twins.refusal(networking.system(), name);
    if (refusal.isPresent()) {
      lasting.accept(refusal.get());
      throw new WardenException(refusal.get());
    }
  }

  private static Tokens tokens(FleetDirectory fleet, String name) {
    Supplier<Optional<WardenState>> warden =
        WardenState.cached(fleet.root(), InstantSource.system());
    return new Tokens(fleet.tokens().cached(InstantSource.system()))
        .withMachine(
            () ->
                warden
                    .get()
                    .map(
                        state ->
                            new ApiToken(
                                new Principal("machine:" + name, Role.ADMIN),
                                ApiToken.hash(state.machineToken()))));
  }

  private static void awaitUp(BasicNetworking networking, CompletionStage<Void> up, String which) {
    Duration limit = NodeSettings.from(networking.system().settings().config()).startLimit();
    try {
      up.toCompletableFuture().orTimeout(limit.toMillis(), TimeUnit.MILLISECONDS).join();
    } catch (CompletionException e) {
      if (e.getCause() instanceof TimeoutException) {
        throw new WardenException(
            "the node did not join the cluster %s within %s (mycelium.start-limit)"
                .formatted(which, limit),
            e);
      }
      throw e;
    }
  }

  @Override
  public void obey(ControlLine line) {
    switch (line) {
      case ControlLine.Dead dead -> networking.dead(dead);
      case ControlLine.Stop stop -> stop();
      case ControlLine.Run run -> LOG.warn("this node is already running; refused {}", run.name());
      case ControlLine.Ready ready ->
          LOG.warn("ignored a report where a command was expected: {}", ready);
      case ControlLine.Refused refused ->
          LOG.warn("ignored a report where a command was expected: {}", refused);
    }
  }

  @Override
  public void stop() {
    networking.close();
  }
}
