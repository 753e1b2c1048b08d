package io.mycelium.node.api.node;

import io.mycelium.actors.event.Cause;
import io.mycelium.actors.event.TaskOrigin;
import io.mycelium.actors.extension.Extensions;
import io.mycelium.actors.node.NodeActor;
import io.mycelium.actors.node.NodeCommand;
import io.mycelium.actors.node.NodeDescription;
import io.mycelium.actors.node.NodeReply;
import io.mycelium.actors.placement.FleetView.ReleaseFacts;
import io.mycelium.actors.registry.ComponentRegistry;
import io.mycelium.actors.task.TaskActor;
import io.mycelium.actors.task.TaskCommand;
import io.mycelium.actors.task.TaskReply;
import io.mycelium.api.ComponentId;
import io.mycelium.api.NodeId;
import io.mycelium.api.TaskId;
import io.mycelium.audit.views.TaskView;
import io.mycelium.distribution.Deadline;
import io.mycelium.distribution.extension.Extension;
import io.mycelium.distribution.extension.Table;
import io.mycelium.fleet.api.ListQuery;
import io.mycelium.fleet.api.Outcome;
import io.mycelium.fleet.api.Principal;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.api.ResourceKind;
import io.mycelium.fleet.api.TaskSubmission;
import io.mycelium.fleet.client.Polling;
import io.mycelium.fleet.routes.NodesApi;
import io.mycelium.node.api.FleetCommands;
import io.mycelium.node.api.FleetQueries;
import io.mycelium.node.api.drain.DeclaredMove;
import io.mycelium.node.api.drain.DrainedFleet;
import io.mycelium.node.api.drain.NodeDrains;
import io.mycelium.node.api.entity.EntityClient;
import io.mycelium.node.api.view.DeclaredTables;
import io.mycelium.node.api.view.TaskTable;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorRef;

/** Marks nodes as drained, and moves tasks off them. */
public record MoveOrders(
    EntityClient asking,
    ComponentRegistry registry,
    FleetQueries queries,
    Function<NodeId, DrainedFleet.Pods> eviction)
    implements DrainedFleet.Nodes {
  /** How long to wait for the first status of a task that has just started. */
  private static final Duration STATUS_PATIENCE = Duration.ofSeconds(3);

  /** The real time. */
  public static final DrainedFleet.Clock CLOCK =
      new DrainedFleet.Clock() {
        @Override
        public Duration now() {
          return Duration.ofNanos(System.nanoTime());
        }

        @Override
        public void pause(Duration time) {
          Polling.pause(time);
        }
      };

  /** The drains of this node, whose steps are submitted like any task. */
  public NodeDrains drains(FleetCommands commands) {
    return new NodeDrains(fleet(commands));
  }

  public DrainedFleet fleet(FleetCommands commands) {
    return new DrainedFleet(this, new Steps(queries, commands), CLOCK);
  }

  @Override
  public Optional<Boolean> isDrained(NodeId node) {
    NodeDescription known =
        asking.untilAnswered(NodeActor.KEY, node.value(), NodeCommand.Describe::new);
    return known.state().incarnation() > 0
        ? Optional.of(known.state().drained())
        : Optional.empty();
  }

  @Override
  public Outcome setDrained(NodeId node, boolean drained, Principal who) {
    Cause cause =
        new Cause(who.name(), drained ? "drain" : "resume", null, UUID.randomUUID().toString());
    NodeReply reply =
        asking.order(
            NodeActor.KEY,
            node.value(),
            (ActorRef<NodeReply> replyTo) -> new NodeCommand.SetDrained(drained, cause, replyTo));
    return reply instanceof NodeReply.Refused(String reason)
        ? new Outcome.Refused(Outcome.Reason.CONFLICT, reason)
        : Outcome.done(node.value(), new NodesApi.DrainFacts(node.value(), drained, null));
  }

  @Override
  public List<String> keepersOfData() {
    return declarersOfDrain()
        .filter(each -> !each.text("instances").equals("0") || hasResident(each.name()))
        .map(Resource::name)
        .toList();
  }

  @Override
  public List<String> possibleKeepersOfData() {
    return declarersOfDrain().map(Resource::name).toList();
  }

  private Stream<Resource> declarersOfDrain() {
    return queries.list(ResourceKind.COMPONENTS).stream()
        .filter(
            each ->
                each.facts().get("operations") instanceof Map<?, ?> all
                    && all.containsKey(ReleaseFacts.DRAIN));
  }

  private boolean hasResident(String component) {
    return queries.list(ResourceKind.RESIDENTS).stream()
        .anyMatch(each -> each.text("component").equals(component));
  }

  @Override
  public Optional<DeclaredMove> moveOf(Resource listed, Duration timeout) {
    TaskId id = new TaskId(listed.name());
    String named = listed.text("component");
    // A listed task names its component, which saves asking the tasks of most components.
    if ((!named.isEmpty() && !declaresMove(new ComponentId(named)))
        || !(reported(id) instanceof TaskReply.Description task)
        || task.node() == null
        || !task.node().value().equals(listed.text("node"))) {
      return Optional.empty();
    }
    ComponentId component = task.body().loads().getFirst().component();
    return Extensions.of(registry.log(), component).stream()
        .flatMap(
            extension ->
                extension.tables().stream()
                    .flatMap(
                        table ->
                            rowOf(task, extension, table)
                                .flatMap(row -> DeclaredMove.of(component, table, row, timeout))
                                .stream()))
        .findFirst();
  }

  /** An entity that has just moved needs a moment to learn the status of its running task. */
  private TaskReply reported(TaskId id) {
    Deadline patience = Deadline.after(STATUS_PATIENCE);
    while (true) {
      TaskReply reply = asking.untilAnswered(TaskActor.KEY, id.value(), TaskCommand.Describe::new);
      if (!(reply instanceof TaskReply.Description task)
          || task.phase() != TaskReply.Phase.RUNNING
          || !(task.status().isEmpty() && task.detail().isEmpty())
          || !declaresMove(task.body().loads().getFirst().component())
          || patience.isOver()) {
        return reply;
      }
      Deadline.pauseUnlessInterrupted(STATUS_PATIENCE.dividedBy(10));
    }
  }

  private static Optional<Resource> rowOf(
      TaskReply.Description task, Extension extension, Table table) {
    return table.source() instanceof Table.Tasks source
            && source.operation().equals(task.body().work().operation())
        ? Optional.of(
            DeclaredTables.completed(
                table, new TaskTable(extension, source).row(TaskView.of(task, ""))))
        : Optional.empty();
  }

  private boolean declaresMove(ComponentId component) {
    return Extensions.of(registry.log(), component).stream()
        .flatMap(extension -> extension.tables().stream())
        .anyMatch(table -> table.source() instanceof Table.Tasks tasks && tasks.move().isPresent());
  }

  @Override
  public Outcome restart(TaskId task, NodeId from, Principal who) {
    Cause cause = Cause.of(who.name(), "move");
    TaskReply reply =
        asking.order(
            TaskActor.KEY,
            task.value(),
            (ActorRef<TaskReply> replyTo) -> new TaskCommand.Move(from, cause, replyTo));
    return reply instanceof TaskReply.Description description
        ? new Outcome.Done(TaskView.of(description, ""))
        : new Outcome.Refused(Outcome.Reason.NOT_FOUND, "there is no task '%s'".formatted(task));
  }

  private record Steps(FleetQueries queries, FleetCommands commands) implements DrainedFleet.Tasks {
    @Override
    public List<Resource> list(ListQuery query) {
      return queries.page(ResourceKind.TASKS, query).items();
    }

    @Override
    public Optional<Resource> await(TaskId task, Duration limit) {
      return queries
          .awaitEnd(task, limit)
          .or(() -> queries.describe(ResourceKind.TASKS, task.value()));
    }

    @Override
    public Outcome submit(TaskSubmission task, Principal who) {
      return commands.submit(task, who);
    }

    @Override
    public Outcome cancel(TaskId task, Principal who) {
      return commands.cancel(task, who);
    }
  }

  @Override
  public TaskOrigin originOf(TaskId task) {
    return asking.originOf(task);
  }

  @Override
  public DrainedFleet.Pods evictPods(NodeId node) {
    return eviction.apply(node);
  }
}
