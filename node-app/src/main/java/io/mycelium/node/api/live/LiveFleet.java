package io.mycelium.node.api.live;

import io.mycelium.actors.agent.NodeAgent;
import io.mycelium.actors.agent.file.FleetFiles;
import io.mycelium.actors.agent.view.ClusterReach;
import io.mycelium.actors.registry.ComponentRegistry;
import io.mycelium.api.ComponentId;
import io.mycelium.api.NodeId;
import io.mycelium.audit.views.VersionGate;
import io.mycelium.distribution.download.Swarms;
import io.mycelium.distribution.peer.BundleAccess;
import io.mycelium.distribution.reputation.Reputation;
import io.mycelium.fleet.api.Readiness;
import io.mycelium.fleet.api.Report;
import io.mycelium.fleet.api.ResourceKind;
import io.mycelium.machine.journal.OldestVersion;
import io.mycelium.machine.settings.LiveKeys;
import io.mycelium.node.api.EventFeed;
import io.mycelium.node.api.FleetCommands;
import io.mycelium.node.api.FleetQueries;
import io.mycelium.node.api.FleetRoles;
import io.mycelium.node.api.PolicyGate;
import io.mycelium.node.api.bundle.PreheatOrders;
import io.mycelium.node.api.drain.DrainedFleet;
import io.mycelium.node.api.entity.EntityClient;
import io.mycelium.node.api.log.JournalEventFeed;
import io.mycelium.node.api.log.TaskLogs;
import io.mycelium.node.api.node.MoveOrders;
import io.mycelium.node.api.node.RoleOrders;
import io.mycelium.node.api.release.StatementOrders;
import io.mycelium.node.api.reuse.Baselines;
import io.mycelium.node.api.reuse.Recipes;
import io.mycelium.node.api.reuse.RunRecords;
import io.mycelium.node.api.reuse.SharedTasks;
import io.mycelium.node.api.service.ResidentOrders;
import io.mycelium.node.api.task.InputFiles;
import io.mycelium.node.api.task.PolicyFacts;
import io.mycelium.node.api.task.SubmissionPace;
import io.mycelium.node.api.task.TaskAdmission;
import io.mycelium.node.api.task.TaskBoard;
import io.mycelium.node.log.LogSources;
import io.mycelium.node.problem.ProblemBoard;
import io.mycelium.node.wiring.NodeContext;
import io.mycelium.persistence.plugin.SystemStore;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * The ports of the API that a member's entities and event log serve.
 *
 * @param gate refuses new formats while some node can't read them
 * @param drains the fleet as drains and removals need it
 * @param shared the tasks that equal work shares
 */
public record LiveFleet(
    FleetQueries queries,
    FleetCommands commands,
    EventFeed feed,
    FleetRoles roles,
    VersionGate gate,
    DrainedFleet drains,
    SharedTasks shared) {
  /**
   * The features that the queries read.
   *
   * @param opinions this node's ratings of its peers as sources
   * @param swarms its downloads
   * @param witnesses reports the witnesses of the release log
   */
  public record Readings(
      TaskBoard tasks,
      LogSources logs,
      Reputation opinions,
      Swarms swarms,
      ProblemBoard problems,
      Supplier<Report> witnesses,
      Supplier<Readiness> readiness,
      Supplier<MetricSnapshots> metrics) {}

  /**
   * The features that the commands use.
   *
   * @param agent is told of new statements
   * @param journalAnswers whether the event log has answered a moment ago
   * @param access decides which node may have which bundle
   * @param eviction has a node evict its pods
   * @param secrets the names of a component's secrets
   */
  public record Orders(
      ActorRef<NodeAgent.Command> agent,
      BooleanSupplier journalAnswers,
      SubmissionPace pace,
      BundleAccess access,
      PolicyGate policy,
      FleetFiles files,
      Function<NodeId, DrainedFleet.Pods> eviction,
      Function<ComponentId, Set<String>> secrets) {}

  /** The ports of one member. */
  public static LiveFleet of(NodeContext context, Readings readings, Orders orders) {
    ComponentRegistry registry = context.registry();
    EntityClient asking = new EntityClient(context.entities(), context.journal());
    ClusterReach reach = context.cluster();
    ActorFleetQueries queries = new ActorFleetQueries(context, readings, asking, reach);
    OldestVersion oldest =
        new OldestVersion(context.self().directory(), SystemStore.of(context.system()).records());
    VersionGate gate =
        new VersionGate(() -> queries.list(ResourceKind.NODES), context.names())
            .recording(oldest::raise);
    MoveOrders moves = new MoveOrders(asking, registry, queries, orders.eviction());
    TaskAdmission admission = new TaskAdmission(orders.policy(), PolicyFacts.of(context), asking);
    SharedTasks shared =
        new SharedTasks(
            new Recipes(context, asking, new Baselines(context, asking, gate), orders.secrets()),
            admission,
            orders.files());
    FleetCommands commands =
        new ActorFleetCommands(
            new EntityClient(context.entities(), context.journal(), orders.journalAnswers()),
            registry,
            new StatementOrders(
                asking, registry, orders.agent(), context.self().expulsion()::obeyOfOthers, gate),
            queries.rollouts(),
            new PreheatOrders(
                asking, registry, context.spores(), context.workers(), reach, orders.access()),
            new ResidentOrders(asking, registry),
            admission,
            orders.pace(),
            new InputFiles(orders.files()),
            gate,
            context.live().reading(LiveKeys::erasesTasks)::get,
            moves,
            shared,
            task -> RunRecords.hasSteps(context.journal(), task));
    TaskLogs logs = new TaskLogs(context, readings.tasks(), readings.logs(), asking);
    return new LiveFleet(
        queries,
        commands,
        new JournalEventFeed(context.journal(), logs, System::nanoTime),
        new RoleOrders(asking),
        gate,
        moves.fleet(commands),
        shared);
  }
}
