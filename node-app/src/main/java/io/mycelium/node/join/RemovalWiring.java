package io.mycelium.node.join;

import io.mycelium.actors.event.TaskOrigin;
import io.mycelium.actors.fleet.FleetCommand;
import io.mycelium.actors.fleet.FleetReply;
import io.mycelium.actors.fleet.FleetSupervisor;
import io.mycelium.actors.task.TaskActor;
import io.mycelium.actors.task.TaskCommand;
import io.mycelium.actors.task.TaskReply;
import io.mycelium.actors.worker.EphemeralWorkers;
import io.mycelium.api.NodeId;
import io.mycelium.api.TaskId;
import io.mycelium.audit.setting.SettingChange;
import io.mycelium.audit.setting.SettingId;
import io.mycelium.audit.views.StoredOrigins;
import io.mycelium.distribution.release.RevokedNode;
import io.mycelium.fleet.api.ListQuery;
import io.mycelium.fleet.api.Principal;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.api.ResourceKind;
import io.mycelium.fleet.api.UnavailableException;
import io.mycelium.fleet.routes.NodesApi;
import io.mycelium.fleet.routes.RemovalApi;
import io.mycelium.machine.identity.FleetMember;
import io.mycelium.machine.settings.UncopiedLogs;
import io.mycelium.node.api.drain.NodeRemovals;
import io.mycelium.node.api.drain.RemovalPorts;
import io.mycelium.node.api.http.Route;
import io.mycelium.node.api.live.LiveFleet;
import io.mycelium.node.context.ReservedPorts;
import io.mycelium.node.gateway.KnownRoster;
import io.mycelium.node.gateway.WorkerDepartures;
import io.mycelium.node.security.SecurityWiring;
import io.mycelium.node.setting.FleetSettingStore;
import io.mycelium.node.wiring.NodeContext;
import io.mycelium.node.wiring.NodeRelay;
import io.mycelium.persistence.JournalUnavailableException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.pekko.cluster.typed.Cluster;

/** Wires the removal of nodes, {@code mycelium leave}, and the sweeps for ended nodes. */
public final class RemovalWiring implements WorkerDepartures.Supervisor {
  private static final Duration ANSWER_LIMIT = Duration.ofSeconds(3);
  private static final Duration MEMBERS_EVERY = Duration.ofSeconds(10);

  private static final ListQuery NEWEST_WAITING =
      new ListQuery("submitted", "", "", null, null, true, 100, "");

  private final NodeContext context;

  private final LiveFleet fleet;
  private final FleetSettingStore settings;
  private final SecurityWiring security;
  private final Optional<KnownRoster> roster;
  private final WorkerDepartures departures;

  /** Starts nothing yet. */
  public RemovalWiring(
      NodeContext context,
      Optional<KnownRoster> roster,
      LiveFleet fleet,
      FleetSettingStore settings,
      SecurityWiring security) {
    this.context = context;

    this.fleet = fleet;
    this.settings = settings;
    this.security = security;
    this.roster = roster;
    this.departures =
        new WorkerDepartures(
            new WorkerDepartures.Ports(
                roster.map(KnownRoster::roster),
                this,
                this::uncopiedLogs,
                this::unset,
                this::departed,
                System::nanoTime));
  }

  /** Starts the sweep, and returns the routes. No worker vanishes while the fleet is held. */
  public List<Route> start(Function<NodeId, Resource> lastCopies, BooleanSupplier held) {
    roster.ifPresent(
        own ->
            context.repeatBlocking(
                "looking for vanished workers", EphemeralWorkers.PERIOD, () -> sweep(own, held)));
    sweepMembers();
    NodeRemovals removals =
        new NodeRemovals(
            new RemovalPorts(
                context.node(),
                fleet.drains(),
                fleet.queries()::list,
                node -> lastCopies.apply(node).as(NodesApi.LastCopiesFacts.class),
                fleet.commands()::release,
                departures));
    return List.of(
        Route.of(
            RemovalApi.REMOVE_NODE,
            (request, order) -> {
              NodeId node = new NodeId(request.path("node"));
              return Resource.of(node.value(), removals.order(node, order, request.who()));
            }),
        JoinRoutes.leaving(
            roster.map(KnownRoster::admission),
            new LeavingWorkers(departures, fleet.commands(), this::boundTasks)::step));
  }

  /** Leaves out the tasks of residents and services, and those that do not answer. */
  private List<String> boundTasks(NodeId worker) {
    List<CompletableFuture<Stream<String>>> answers;
    try {
      answers =
          fleet.queries().page(ResourceKind.TASKS, NEWEST_WAITING).items().stream()
              .map(task -> StoredOrigins.of(context.journal(), new TaskId(task.name())))
              .filter(origin -> !(origin instanceof TaskOrigin.Endless))
              .map(origin -> ifBound(origin.task(), worker))
              .toList();
    } catch (UnavailableException | JournalUnavailableException notKnown) {
      return List.of();
    }
    return answers.stream().flatMap(CompletableFuture::join).toList();
  }

  private CompletableFuture<Stream<String>> ifBound(TaskId task, NodeId worker) {
    return context
        .entities()
        .<TaskCommand, TaskReply>ask(
            TaskActor.KEY, task.value(), TaskCommand.Describe::new, ANSWER_LIMIT)
        .toCompletableFuture()
        .handle(
            (reply, _) ->
                reply instanceof TaskReply.Description known
                        && worker.equals(known.body().work().requirements().node())
                    ? Stream.of(task.value())
                    : Stream.empty());
  }

  private void sweepMembers() {
    ReservedPorts ports = ReservedPorts.of(context);
    RemovedMembers removed =
        new RemovedMembers(
            new RemovedMembers.Ports(
                () ->
                    context.registry().verified().revokedNodes().stream()
                        .sorted(Comparator.comparingLong(RevokedNode::index))
                        .map(RevokedNode::node)
                        .toList(),
                this::nodes,
                () -> context.names().get().nameOfId().keySet(),
                ports::releaseAll,
                node ->
                    context
                        .entities()
                        .tell(
                            FleetSupervisor.KEY,
                            FleetSupervisor.ID,
                            new FleetCommand.ForgetMember(node))));
    context.repeatBlocking(
        "forgetting removed members",
        MEMBERS_EVERY,
        () -> {
          if (isLeader()) {
            removed.sweep();
          }
        });
  }

  private boolean isLeader() {
    Cluster cluster = Cluster.get(context.system());
    return cluster.selfMember().address().equals(cluster.state().getLeader());
  }

  private void sweep(KnownRoster own, BooleanSupplier held) {
    List<FleetMember> nodes = own.members();
    if (nodes.stream().anyMatch(FleetMember::worker) && isLeader() && !held.getAsBoolean()) {
      departures.sweep(nodes, context.self().expulsion().revoked()::has);
    }
  }

  @Override
  public List<FleetReply.NodeLine> nodes() {
    try {
      FleetReply reply =
          context
              .entities()
              .<FleetCommand, FleetReply>ask(
                  FleetSupervisor.KEY, FleetSupervisor.ID, FleetCommand.Describe::new, ANSWER_LIMIT)
              .toCompletableFuture()
              .join();
      return ((FleetReply.Description) reply).nodes();
    } catch (CompletionException e) {
      throw new UnavailableException("the fleet can't list its nodes now; try again", e);
    }
  }

  @Override
  public void forget(NodeId worker) {
    context
        .entities()
        .tell(FleetSupervisor.KEY, FleetSupervisor.ID, new FleetCommand.ForgetWorker(worker));
  }

  private OptionalInt uncopiedLogs(NodeId worker) {
    if (context.workers().connected(worker).isEmpty()) {
      return OptionalInt.empty();
    }
    return NodeRelay.of(context)
        .call(worker, UncopiedLogs.ROUTE, Map.of())
        .filter(answer -> answer.json().matches("[0-9]{1,9}"))
        .map(answer -> OptionalInt.of(Integer.parseInt(answer.json())))
        .orElse(OptionalInt.empty());
  }

  private List<String> unset(String name, Principal who) {
    List<SettingId> own =
        settings.latest().values().keySet().stream()
            .filter(id -> id.on().equals("node=" + name))
            .toList();
    own.forEach(id -> settings.change(new SettingChange(id, null), who));
    return own.stream().map(SettingId::key).toList();
  }

  private void departed(FleetMember worker, Principal who) {
    context.self().expulsion().revoked().departed(new NodeId(worker.id()));
    security.record(
        "worker.removed",
        Map.of("node", worker.id(), "name", worker.name(), "principal", who.name()));
  }
}
