package io.mycelium.node.gateway;

import io.mycelium.actors.agent.file.FleetFiles;
import io.mycelium.actors.agent.file.WorkerCopies;
import io.mycelium.actors.agent.view.SporeFleetViews;
import io.mycelium.actors.fleet.ClusterMembership;
import io.mycelium.actors.fleet.FleetCommand;
import io.mycelium.actors.fleet.FleetSupervisor;
import io.mycelium.actors.fleet.Membership.ClusterMember;
import io.mycelium.actors.instance.ComponentSettings;
import io.mycelium.actors.task.OfflineRun;
import io.mycelium.actors.task.TaskActor;
import io.mycelium.actors.task.TaskEvent;
import io.mycelium.actors.worker.GatewayExchange;
import io.mycelium.actors.worker.LeaseGrants;
import io.mycelium.actors.worker.WorkerBoard;
import io.mycelium.api.ComponentId;
import io.mycelium.api.NodeId;
import io.mycelium.api.Version;
import io.mycelium.distribution.peer.Wire;
import io.mycelium.fleet.api.Problem;
import io.mycelium.fleet.operator.WardenException;
import io.mycelium.machine.journal.JournalSetup;
import io.mycelium.machine.lease.LeaseKeeper;
import io.mycelium.node.api.PolicyGate;
import io.mycelium.node.context.ContextWiring;
import io.mycelium.node.context.MemberChannels;
import io.mycelium.node.file.FileWiring;
import io.mycelium.node.link.Purposes;
import io.mycelium.node.wiring.NodeContext;
import io.mycelium.persistence.JournalUnavailableException;
import io.mycelium.runtime.lifecycle.LeaseHolder;
import io.mycelium.runtime.port.SlotPorts;
import io.mycelium.runtime.stream.Link;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.apache.pekko.Done;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.typed.Cluster;
import org.apache.pekko.persistence.typed.PersistenceId;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Wires a member's gateway to the data plane, the entities and the other gateways. */
public final class GatewayWiring implements MemberChannels.Workers {
  private static final Logger LOG = LoggerFactory.getLogger(GatewayWiring.class);
  private static final Duration DROP_EVERY = Duration.ofSeconds(10);

  private final NodeContext context;
  private final ContextWiring ports;
  private final MemberChannels links;
  private final PlacedComponents placed;
  private final WorkerChannels channels;
  private final WorkerUploads uploads;
  private final WorkerCopies copies;
  private final Gateway gateway;
  private final ActorRef<Object> exchange;
  private final Optional<EnlistWiring> enlisting;
  private final Predicate<NodeId> refused;
  private final BooleanSupplier held;
  private final AtomicBoolean ticking = new AtomicBoolean();

  /**
   * The features of a member that its workers use.
   *
   * @param store the fleet's files
   * @param held whether the hold after a restore lasts
   */
  public record Features(
      ContextWiring ports,
      MemberChannels links,
      FileWiring files,
      FleetFiles store,
      PolicyGate policy,
      LeaseKeeper lease,
      BooleanSupplier held) {}

  /** Starts the exchange, so that the member knows the workers before it hosts their entities. */
  public GatewayWiring(NodeContext context, Optional<KnownRoster> roster, Features features) {
    this.context = context;
    this.ports = features.ports();
    this.links = features.links();

    this.placed = new PlacedComponents(context.entities(), System::nanoTime);
    this.channels = new WorkerChannels(context.node(), context.workers(), placed, links.streams());
    this.copies = features.store().fetcher().workers();
    this.uploads =
        new WorkerUploads(
            features.store().peers().folder(), features.files().uploads(), features.store());
    this.refused = worker -> roster.filter(known -> known.isRefused(worker)).isPresent();
    this.held = features.held();
    LeaseGrants grants =
        new LeaseGrants(
            features.lease().ofWorkers(ComponentSettings.from(context.config()).leaseTtl()));
    this.gateway =
        new Gateway(
            new Gateway.Ports(
                new WorkerAdmission(
                    context.entities(),
                    grants,
                    context.self().expulsion().revoked()::has,
                    held,
                    worker -> roster.orElseThrow(GatewayWiring::loopbackOnly).register(worker),
                    context.self().directory()::oldestVersion,
                    InstantSource.system(),
                    System::nanoTime),
                new WorkerRequests.Ports(
                    context.system(),
                    context.entities(),
                    context.peers(),
                    placed,
                    this::facilities,
                    features.policy(),
                    this::ranOn,
                    copies),
                new FleetFeed(
                    context.spores(),
                    context.reach(),
                    () -> roster.map(KnownRoster::withoutWorkers).orElse(List.of()),
                    context.live()::stored,
                    System::nanoTime),
                features.lease()::isCurrent,
                this::changed,
                this::lost));
    this.enlisting =
        roster
            .filter(_ -> JournalSetup.current(context.self().directory().root()).isPresent())
            .map(known -> new EnlistWiring(context, known));
    Member self = Cluster.get(context.system()).selfMember();
    this.exchange =
        context.spawn(
            "gateway",
            GatewayExchange.create(
                new GatewayExchange.Ports(
                    new ClusterMember(context.node(), self.uniqueAddress().longUid()),
                    this::gateways,
                    context.workers(),
                    context.spores().capabilities(),
                    grants,
                    gateway,
                    this::lost,
                    System::nanoTime)));
  }

  private static WardenException loopbackOnly() {
    return new WardenException(
        "this fleet listens on loopback only; start it with 'mycelium up --advertise HOST'");
  }

  /** Takes workers from now on, until the member begins to leave. */
  public void start() {
    links.serveWorkers(this);
    context.repeatBlocking("dropping removed workers", DROP_EVERY, this::dropRemoved);
    CoordinatedShutdown.get(context.system())
        .addTask(
            CoordinatedShutdown.PhaseServiceStop(),
            "send the workers to other members",
            () -> {
              gateway.close();
              return CompletableFuture.completedFuture(Done.getInstance());
            });
  }

  /** Receives the workers that the supervisor lists as present. */
  public void present(Map<NodeId, Long> incarnations) {
    exchange.tell(new GatewayExchange.Present(incarnations));
    enlisting.ifPresent(EnlistWiring::supervisorIsHere);
  }

  /** Tells the gateways that the entity of a node on this member has news. */
  public void standingChanged(NodeId node) {
    exchange.tell(new GatewayExchange.Announce(node));
  }

  /** The problems of making workers members that this member has found. */
  public List<Problem> problems() {
    return enlisting.map(EnlistWiring::problems).orElse(List.of());
  }

  private void dropRemoved() {
    context
        .workers()
        .current()
        .forEach(
            (node, worker) -> {
              if (refused.test(node) && worker.presence() == WorkerBoard.Presence.GONE) {
                exchange.tell(new GatewayExchange.Removed(node));
              }
            });
  }

  private void changed(GatewayExchange.Changed change) {
    exchange.tell(change);
  }

  private void lost(NodeId worker, long incarnation) {
    context
        .entities()
        .tell(
            FleetSupervisor.KEY,
            FleetSupervisor.ID,
            new FleetCommand.WorkerGone(worker, incarnation));
  }

  private Set<ClusterMember> gateways() {
    Set<ClusterMember> members = new HashSet<>();
    for (Member member : Cluster.get(context.system()).state().getMembers()) {
      ClusterMembership.processOf(member).ifPresent(members::add);
    }
    return members;
  }

  private Optional<SlotPorts> facilities(NodeId worker, ComponentId component, Version version) {
    return context
        .registry()
        .manifest(component, version)
        .map(release -> new SlotPorts(ports.fleetPorts(release.manifest(), worker)));
  }

  private Optional<NodeId> ranOn(LeaseHolder attempt) {
    AtomicReference<NodeId> node = new AtomicReference<>();
    context
        .journal()
        .forEach(
            PersistenceId.of(TaskActor.KEY.name(), attempt.task().value()).id(),
            1,
            row -> {
              if (TaskActor.EVENTS.decode(row.envelope().payload()) instanceof TaskEvent.Placed to
                  && (to.attempt() == attempt.attempt()
                      || OfflineRun.isOwn(attempt.task(), attempt.attempt()))) {
                node.set(to.node());
              }
            });
    return Optional.ofNullable(node.get());
  }

  @Override
  public Link connect(NodeId worker, int purpose) throws IOException {
    return channels.connect(worker, purpose, context.node());
  }

  @Override
  public void opened(int purpose, NodeId worker, Wire wire) throws IOException {
    try {
      // A link is opened all the same, so that the worker can read why it is refused.
      if (refused.test(worker) && purpose != Purposes.LINK) {
        throw new IOException("worker %s was removed".formatted(worker.shortForm()));
      }
    } catch (JournalUnavailableException e) {
      throw new IOException("it is not known whether the worker was removed", e);
    }
    if (held.getAsBoolean() && purpose != Purposes.LINK) {
      throw new IOException("the fleet is held after a restore");
    }
    switch (purpose) {
      case Purposes.LINK -> {
        startTicking();
        gateway.accept(worker, wire);
      }
      case Purposes.CALL_BACK -> serve(worker, wire, link -> channels.calledBack(worker, link));
      case Purposes.WORKER_STREAMS -> serve(worker, wire, link -> channels.stream(worker, link));
      case Purposes.UPLOADS ->
          serve(worker, wire, link -> uploads.serve(link, file -> copies.note(worker, file)));
      default -> throw new IOException("a worker may not open a channel of the purpose " + purpose);
    }
  }

  /** A fleet without workers pays for no timer. */
  private void startTicking() {
    if (ticking.compareAndSet(false, true)) {
      AtomicReference<SporeFleetViews.Reach> before = new AtomicReference<>(context.reach().get());
      context.repeatBlocking(
          "looking after the workers",
          Gateway.TICK,
          () -> {
            // A member that fails or is cut off announces nothing.
            SporeFleetViews.Reach now = context.reach().get();
            gateway.tick(!now.equals(before.getAndSet(now)));
            placed.sweep();
          });
      // Workers use a new release only once they have the witnesses' cards.
      var _ = context.spores().listen(() -> context.blocking().execute(gateway::publish));
    }
  }

  @FunctionalInterface
  private interface Service {
    void serve(Link link) throws IOException;
  }

  private void serve(NodeId worker, Wire wire, Service service) {
    Link link = links.link(worker, wire);
    Thread.startVirtualThread(
        () -> {
          try {
            service.serve(link);
          } catch (IOException | RuntimeException e) {
            LOG.debug("a channel of worker {} has ended: {}", worker.shortForm(), e.toString());
            link.close();
          }
        });
  }
}
