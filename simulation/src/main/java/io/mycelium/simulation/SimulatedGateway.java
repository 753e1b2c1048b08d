package io.mycelium.simulation;

import io.mycelium.actors.capability.NodeOffer;
import io.mycelium.actors.fleet.FleetCommand;
import io.mycelium.actors.fleet.FleetReply;
import io.mycelium.actors.fleet.FleetState;
import io.mycelium.actors.fleet.FleetSupervisor;
import io.mycelium.actors.fleet.Membership;
import io.mycelium.actors.instance.ComponentCommand;
import io.mycelium.actors.instance.RunnerReport;
import io.mycelium.actors.instance.ShardedInstances;
import io.mycelium.actors.node.NodeActor;
import io.mycelium.actors.node.NodeCommand;
import io.mycelium.actors.node.NodeDescription;
import io.mycelium.actors.node.NodeKind;
import io.mycelium.actors.node.NodeReply;
import io.mycelium.actors.node.NodeState;
import io.mycelium.actors.placement.FleetView;
import io.mycelium.actors.spore.CardCodec;
import io.mycelium.actors.spore.NodeCard;
import io.mycelium.actors.task.TaskActor;
import io.mycelium.actors.task.TaskCommand;
import io.mycelium.actors.worker.GatewayExchange;
import io.mycelium.actors.worker.GatewayMessage;
import io.mycelium.actors.worker.LeaseGrants;
import io.mycelium.actors.worker.WorkerBoard;
import io.mycelium.api.ComponentId;
import io.mycelium.api.NodeId;
import io.mycelium.node.gateway.StandingChecks;
import io.mycelium.node.gateway.WorkerAdmission;
import io.mycelium.node.link.Frame;
import io.mycelium.node.link.LinkCodec;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityTypeKey;
import org.jspecify.annotations.Nullable;

/**
 * A member's gateway: the product's exchange, board, grants and rounds of loss. The sessions model
 * {@code Gateway} and {@code WorkerAdmission}, whose threads block.
 */
final class SimulatedGateway implements GatewayExchange.Sessions {
  private static final Duration LEASE = Duration.ofMillis(SimulatedCluster.LEASE_MS);
  private static final Duration ANSWER_LIMIT = Duration.ofSeconds(3);

  final WorkerBoard board = new WorkerBoard();
  private final NodeProcess process;
  private final World world;
  private final LeaseGrants grants = new LeaseGrants(LEASE);
  private final Map<NodeId, Session> sessions = new TreeMap<>();
  private @Nullable ActorRef<Object> exchange;
  private Set<ActorRef<GatewayMessage>> listed = Set.of();
  private Set<ActorRef<GatewayMessage>> listedAtTick = Set.of();

  SimulatedGateway(NodeProcess process) {
    this.process = process;
    this.world = process.world;
  }

  void start() {
    exchange =
        process.spawn(
            GatewayExchange.create(
                new GatewayExchange.Ports(
                    new Membership.ClusterMember(process.machine.id, process.uid),
                    process.view.membership()::current,
                    board,
                    process.view.capabilities,
                    grants,
                    this,
                    this::lost,
                    world.time::nanos),
                _ -> {}));
    world.time.every(process, 1_000, this::tick);
  }

  private void tick() {
    boolean doubt = !listed.equals(listedAtTick);
    listedAtTick = listed;
    List.copyOf(sessions.values()).stream()
        .filter(Session::staysOpen)
        .forEach(session -> session.standing.tick(doubt));
  }

  void announce(NodeId worker) {
    if (exchange != null) {
      exchange.tell(new GatewayExchange.Announce(worker));
    }
  }

  @Override
  public void checkStanding(NodeId worker) {
    Optional.ofNullable(sessions.get(worker)).ifPresent(session -> session.standing.changed());
  }

  /** The cluster's receptionist lists the exchanges of reachable members. */
  void updateListing() {
    Set<ActorRef<GatewayMessage>> now = new LinkedHashSet<>();
    for (NodeProcess member : world.cluster.members) {
      long silentMs = world.time.millis() - Math.min(member.heardAtMs, process.heardAtMs);
      if (member.gateway.exchange != null
          && (member.equals(process) || silentMs < SimulatedCluster.UNREACHABLE_MS)) {
        now.add(member.gateway.exchange.narrow());
      }
    }
    if (exchange != null && !now.equals(listed)) {
      listed = now;
      exchange.tell(new GatewayExchange.Listed(now));
    }
  }

  ActorRef<Object> placeholder() {
    return Adapter.toTyped(world.system()).ignoreRef();
  }

  void present(Map<NodeId, Long> incarnations) {
    Objects.requireNonNull(exchange).tell(new GatewayExchange.Present(incarnations));
  }

  void lost(NodeId worker, long incarnation) {
    process.tell(
        FleetSupervisor.KEY, FleetSupervisor.ID, new FleetCommand.WorkerGone(worker, incarnation));
  }

  /** The workers as placement sees them. */
  List<FleetView.NodeFacts> facts() {
    return board.current().values().stream()
        .filter(worker -> worker.presence() != WorkerBoard.Presence.GONE)
        .map(
            worker -> {
              NodeCard card = worker.card();
              return new FleetView.NodeFacts(
                  card.node(),
                  card.incarnation(),
                  NodeKind.RHIZOMORPH,
                  "",
                  NodeBoot.FREE,
                  card.facts().holdings()::mayHold,
                  worker.isConnected(),
                  card.facts().drained(),
                  true);
            })
        .toList();
  }

  @Override
  public void deliver(GatewayMessage.Deliver message) {
    Session session = sessions.get(message.worker());
    if (session != null
        && session.incarnation == message.incarnation()
        && session.hello.session() == message.session()) {
      session.down(LinkCodec.read(message.frame(), Frame.class));
    }
  }

  @Override
  public void relay(GatewayMessage.Relay message) {
    throw new IllegalStateException("a simulation has no HTTP API");
  }

  /** One connection of a worker. */
  final class Session {
    boolean closed;
    boolean dropped;
    private final SimulatedWorker worker;
    private final NodeId id;
    private final Frame.Hello hello;
    private final StandingChecks standing;
    private @Nullable NodeCard card;
    private NodeOffer offer = new NodeOffer(List.of(), 1_000, 0);
    private boolean greeted;
    private long incarnation;
    private long revision;
    private long statusesSent;
    private long statusesReceived;
    private long heardAtMs = world.time.millis();

    Session(SimulatedWorker worker, Frame.Hello hello) {
      this.worker = worker;
      this.id = worker.process.machine.id;
      this.hello = hello;
      this.standing = new StandingChecks(this::askStanding, id.hashCode());
    }

    NodeProcess member() {
      return process;
    }

    void up(Frame frame) {
      // A status is sent once, and a socket can't lose it and go on.
      long before = statusesSent;
      long own = frame instanceof Frame.Status ? ++statusesSent : before;
      world.network.send(
          worker.process,
          process,
          frame,
          () -> {
            if (dropped) {
              return;
            }
            if (statusesReceived < before) {
              close();
            }
            statusesReceived = own;
            received(frame);
          });
    }

    private void down(Frame frame) {
      world.network.send(process, worker.process, frame, () -> worker.received(this, frame));
    }

    /** The gateway learns of a closed socket only if the network lets it. */
    void closeFrom(NodeProcess other) {
      if (other.reaches(process)) {
        process.afterMs(1, this::close);
      }
    }

    private boolean isStale() {
      long now = world.time.millis();
      return now - heardAtMs > LEASE.toMillis() / 2 || now - process.heardAtMs >= LEASE.toMillis();
    }

    private void received(Frame frame) {
      if (closed || isStale()) {
        close();
        return;
      }
      heardAtMs = world.time.millis();
      switch (frame) {
        case Frame.Hello _ when !greeted -> greet();
        case Frame.Ping(long sentMs) -> {
          grants.granted(id, incarnation, world.time.nanos());
          down(new Frame.Pong(sentMs));
        }
        case Frame.Status status -> {
          card = CardCodec.verify(status.card());
          offer = status.offer();
          report();
        }
        case Frame.Request request -> pass(request);
        default -> {}
      }
    }

    private void greet() {
      greeted = true;
      if (refuseIfDeparted()) {
        return;
      }
      if (hello.incarnation() > 0) {
        welcome(hello.incarnation());
        return;
      }
      describe(
          known -> {
            if (known.incarnation() > 0 && !known.lost() && !known.start().equals(hello.start())) {
              join(
                  known.incarnation(),
                  () -> refuse(Frame.Remedy.RETRY, "an earlier process holds its lease"));
            } else {
              ask(
                  NodeActor.KEY,
                  id.value(),
                  (ActorRef<NodeReply> to) ->
                      new NodeCommand.Start(
                          hello.start(), NodeKind.RHIZOMORPH, "", hello.capacity(), to),
                  reply -> {
                    long started = ((NodeReply.Started) reply).incarnation();
                    grants.granted(id, started, world.time.nanos());
                    join(started, () -> welcome(started));
                  });
            }
          });
    }

    private void join(long as, Runnable then) {
      ask(
          FleetSupervisor.KEY,
          FleetSupervisor.ID,
          (ActorRef<FleetReply> to) ->
              new FleetCommand.NodeJoined(id, as, NodeKind.RHIZOMORPH, FleetState.WORKER_UID, to),
          reply -> {
            if (reply instanceof FleetReply.Refused(String reason)) {
              refuse(Frame.Remedy.RETRY, reason);
            } else {
              then.run();
            }
          });
    }

    private void welcome(long as) {
      incarnation = as;
      grants.granted(id, as, world.time.nanos());
      Optional.ofNullable(sessions.put(id, this)).ifPresent(Session::close);
      down(new Frame.Welcome(as, LEASE.toMillis()));
      if (staysOpen()) {
        standing.changed();
      }
    }

    private boolean refuseIfDeparted() {
      boolean hasDeparted = world.turnover.hasDeparted(id);
      if (hasDeparted) {
        refuse(Frame.Remedy.OPERATOR, "it was removed from the fleet");
      }
      return hasDeparted;
    }

    private boolean staysOpen() {
      if (!refuseIfDeparted() && isStale()) {
        close();
      }
      return !closed;
    }

    private CompletionStage<?> askStanding() {
      return describe(
          known ->
              WorkerAdmission.ended(known, hello.start(), incarnation)
                  .ifPresentOrElse(
                      why -> refuse(why.remedy(), why.reason()),
                      () -> down(new Frame.Drained(known.drained()))));
    }

    private CompletionStage<?> describe(Consumer<NodeState> then) {
      return ask(
          NodeActor.KEY,
          id.value(),
          NodeCommand.Describe::new,
          (NodeDescription node) -> then.accept(node.state()));
    }

    private <M, R> CompletionStage<?> ask(
        EntityTypeKey<M> key, String entity, Function<ActorRef<R>, M> request, Consumer<R> then) {
      return process
          .ask(key, entity, request, ANSWER_LIMIT)
          .thenAccept(
              reply ->
                  process.afterMs(
                      0,
                      () -> {
                        if (!closed) {
                          then.accept(reply);
                        }
                      }));
    }

    private void pass(Frame.Request request) {
      switch (LinkCodec.read(request.body(), request.to().request(), placeholder())) {
        case ComponentCommand command ->
            new ShardedInstances(id, process)
                .tell(
                    new ComponentId(request.id()),
                    command instanceof ComponentCommand.Renew renew
                        ? new ComponentCommand.Renew(renew.lease(), null)
                        : command);
        case RunnerReport report ->
            process.tell(
                TaskActor.KEY, report.task().value(), new TaskCommand.FromWorker(id, report));
        case NodeCommand.Stopping stopping -> process.tell(NodeActor.KEY, id.value(), stopping);
        case Object other -> throw new IllegalStateException("a worker has sent " + other);
      }
    }

    private void refuse(Frame.Remedy remedy, String reason) {
      down(new Frame.Refused(remedy, reason));
      close();
    }

    private void close() {
      if (!closed) {
        closed = true;
        sessions.remove(id, this);
        report();
      }
    }

    private void report() {
      if (card != null) {
        Objects.requireNonNull(exchange)
            .tell(
                new GatewayExchange.Changed(
                    card,
                    new GatewayMessage.Report(
                        card.signed(),
                        hello.session(),
                        ++revision,
                        "",
                        List.of(),
                        offer,
                        !closed)));
      }
    }
  }
}
