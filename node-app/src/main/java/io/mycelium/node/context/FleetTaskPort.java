package io.mycelium.node.context;

import com.nimbusds.oauth2.sdk.id.State;
import io.mycelium.actors.event.Entities;
import io.mycelium.actors.task.TaskActor;
import io.mycelium.actors.task.TaskCommand;
import io.mycelium.actors.task.TaskReply;
import io.mycelium.api.ComponentId;
import io.mycelium.api.NodeId;
import io.mycelium.api.TaskId;
import io.mycelium.api.Tasks;
import io.mycelium.distribution.Backoff;
import io.mycelium.distribution.Deadline;
import io.mycelium.fleet.api.NamedFile;
import io.mycelium.fleet.api.Outcome;
import io.mycelium.fleet.api.Principal;
import io.mycelium.fleet.api.Role;
import io.mycelium.fleet.api.TaskSubmission;
import io.mycelium.node.api.FleetCommands;
import io.mycelium.runtime.port.PortNames;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** The tasks of a component. They are admitted like those of the HTTP API. */
public record FleetTaskPort(
    Supplier<FleetCommands> commands, Entities entities, ComponentId component) implements Tasks {
  private static final Backoff POLL = new Backoff(Duration.ofMillis(5), Duration.ofMillis(250));

  @Override
  public TaskId submit(Spec spec) {
    TaskId id = PortNames.taskId(component, spec.name());
    Map<String, String> options = withOwnPredecessors(spec.options());
    List<NamedFile> files = options.remove("files", "parent") ? filesOf(spec.parent()) : List.of();
    TaskSubmission task =
        new TaskSubmission(
            id,
            "run-component",
            spec.component().value(),
            spec.versions().toString(),
            spec.operation(),
            spec.input().clone(),
            options);
    require(commands.get().submit(task.withFiles(files), principal(" for task " + spec.parent())));
    return id;
  }

  private List<NamedFile> filesOf(TaskId parent) {
    return own(parent)
        .orElseThrow(
            () ->
                new IllegalArgumentException(
                    "%s does not run the task %s, so it can't pass on its files"
                        .formatted(component, parent)))
        .body()
        .work()
        .files()
        .stream()
        .map(file -> new NamedFile(file.name(), file.sizeBytes(), file.digest().hex()))
        .toList();
  }

  /** A task, if this component runs it. */
  private Optional<TaskReply.Description> own(TaskId task) {
    TaskReply reply =
        EntityCalls.ask(entities, TaskActor.KEY, task.value(), TaskCommand.Describe::new);
    return reply instanceof TaskReply.Description described
            && described.body().loads().getFirst().component().equals(component)
        ? Optional.of(described)
        : Optional.empty();
  }

  @Override
  public void cancel(String name) {
    Outcome outcome = commands.get().cancel(PortNames.taskId(component, name), principal(""));
    boolean ended = outcome instanceof Outcome.Refused no && no.reason() == Outcome.Reason.CONFLICT;
    if (!ended) {
      require(outcome);
    }
  }

  @Override
  public boolean isWanted(TaskId task) {
    return own(task)
        .filter(
            described ->
                switch (described.phase()) {
                  case SUBMITTED, PLACED, PREPARING, RUNNING -> true;
                  case CANCELLING, SUCCEEDED, FAILED, CANCELLED -> false;
                })
        .isPresent();
  }

  @Override
  public void prefer(TaskId task, long attempt, List<NodeId> nodes) {
    if (nodes.size() > MAX_PREFERRED) {
      throw new IllegalArgumentException(
          "%d nodes are preferred, the limit is %d".formatted(nodes.size(), MAX_PREFERRED));
    }
    var _ = steer(task, attempt, List.copyOf(nodes), false);
  }

  @Override
  public boolean move(TaskId task, long attempt, NodeId node) {
    return steer(task, attempt, List.of(node), true) instanceof TaskReply.Description described
        && described.attempt() > attempt
        && node.equals(described.node());
  }

  private TaskReply steer(TaskId task, long attempt, List<NodeId> nodes, boolean now) {
    return EntityCalls.<TaskCommand, TaskReply>ask(
        entities,
        TaskActor.KEY,
        task.value(),
        replyTo -> new TaskCommand.Steer(component, attempt, nodes, now, replyTo));
  }

  /** A component names predecessors as it names its tasks, so it gets no outputs of others. */
  private Map<String, String> withOwnPredecessors(Map<String, String> options) {
    if (options.containsKey("after-job") || options.containsKey("reuse")) {
      throw new IllegalArgumentException(
          "the tasks of a component take neither after-job nor reuse; use steps() for shared work");
    }
    Map<String, String> own = new HashMap<>(options);
    own.computeIfPresent(
        "after",
        (key, _) ->
            TaskSubmission.items(options, key).stream()
                .map(name -> PortNames.taskId(component, name).value())
                .collect(Collectors.joining(",")));
    return own;
  }

  private Principal principal(String purpose) {
    return new Principal("component:" + component + purpose, Role.OPERATOR);
  }

  private static void require(Outcome outcome) {
    if (outcome instanceof Outcome.Refused(var reason, String message)) {
      throw switch (reason) {
        case INVALID, NOT_FOUND, CONFLICT -> new IllegalArgumentException(message);
        case FORBIDDEN, OVERLOADED -> new IllegalStateException(message);
        case UNAVAILABLE -> EntityCalls.unanswered(message);
      };
    }
  }

  @Override
  public Status await(String name, Duration atMost) {
    Deadline end = Deadline.after(Collections.min(List.of(atMost, MAX_WAIT)));
    try {
      for (long polls = 1; ; polls++) {
        Status status = status(name);
        if (status.ended() || end.isOver()) {
          return status;
        }
        Deadline.pause(Collections.min(List.of(POLL.after(polls), end.left())));
      }
    } catch (InterruptedException e) {
      throw EntityCalls.interrupted(e);
    }
  }

  private Status status(String name) {
    TaskId id = PortNames.taskId(component, name);
    TaskReply reply =
        EntityCalls.ask(entities, TaskActor.KEY, id.value(), TaskCommand.Describe::new);
    if (!(reply instanceof TaskReply.Description task)) {
      throw new IllegalArgumentException("the component has no task '%s'".formatted(name));
    }
    State state =
        switch (task.phase()) {
          case SUBMITTED, PLACED, PREPARING -> State.WAITING;
          case RUNNING, CANCELLING -> State.RUNNING;
          case SUCCEEDED -> State.SUCCEEDED;
          case FAILED -> State.FAILED;
          case CANCELLED -> State.CANCELLED;
        };
    byte[] result = task.result();
    return new Status(
        id,
        state,
        Optional.ofNullable(task.node()),
        task.detail(),
        result == null ? new byte[0] : result.clone());
  }
}
