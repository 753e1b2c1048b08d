package io.mycelium.cli.task;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.actors.event.TaskOrigin;
import io.mycelium.actors.placement.FleetView.ReleaseFacts;
import io.mycelium.api.TaskId;
import io.mycelium.cli.client.Answers;
import io.mycelium.cli.output.Display;
import io.mycelium.cli.output.TerminalText;
import io.mycelium.fleet.api.DataSteps;
import io.mycelium.fleet.api.ResourceKind;
import io.mycelium.fleet.api.TaskSubmission;
import io.mycelium.fleet.client.ApiClient;
import io.mycelium.fleet.client.Task;
import io.mycelium.fleet.operator.RefusedException;
import io.mycelium.fleet.routes.ComponentFacts;
import io.mycelium.fleet.routes.ResidentStatusFacts;
import io.mycelium.fleet.routes.ResourcesApi;
import io.mycelium.fleet.routes.TaskStatusFacts;
import io.mycelium.fleet.routes.TasksApi;
import io.mycelium.fleet.routes.TasksApi.TaskBody;
import java.io.PrintWriter;
import java.io.Writer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;

/**
 * The data that components keep on one node, reached through their operation {@code
 * mycelium.drain}.
 */
public final class NodeData {
  /** The limit of the steps that copy nothing. It includes loading the component. */
  public static final Duration STEP_LIMIT = DataSteps.LIMIT;

  /** Progress is shown only for a wait that is longer than this. */
  private static final Duration QUIET = Duration.ofSeconds(2);

  /** The steps of a component's operation for a drained or removed node. */
  public enum Step {
    /** Reports the node's last copies, and changes nothing. */
    CHECK,
    /** Puts no new copies on the node. */
    DRAIN,

    /** Uses the node again. */
    RESUME,
    /** Replaces the copies that the node had. */
    REMOVED;

    String text() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  private final ApiClient client;
  private final String node;
  private final CommandSpec command;
  private boolean includesUnused;
  private @Nullable List<String> components;

  /** The data on the node with this id. Progress and notes go to the command's standard error. */
  public NodeData(ApiClient client, String node, CommandSpec command) {
    this.client = client;
    this.node = node;
    this.command = command;
  }

  /** From now on, also asks the components that have neither an instance nor a resident. */
  public NodeData includingUnused() {
    includesUnused = true;
    components = null;
    return this;
  }

  /** The components that declare the operation, and have an instance or a resident. */
  public List<String> components() {
    if (components == null) {
      components =
          list(ResourceKind.COMPONENTS)
              .valueStream()
              .filter(this::keepsData)
              .map(Answers::name)
              .toList();
    }
    return components;
  }

  private boolean keepsData(JsonNode component) {
    ComponentFacts.Summary facts = Answers.facts(component, ComponentFacts.Summary.class);
    return facts.operations().containsKey(ReleaseFacts.DRAIN)
        && (includesUnused || facts.instances() > 0 || hasResident(Answers.name(component)));
  }

  private boolean hasResident(String component) {
    return Answers.each(list(ResourceKind.RESIDENTS), ResidentStatusFacts.Summary.class)
        .anyMatch(each -> each.component().equals(component));
  }

  private JsonNode list(ResourceKind kind) {
    return Answers.items(client.json(ResourcesApi.all(kind)));
  }

  /** Whether a task is a resident's that stays on a drained node. */
  public boolean isServedBy(JsonNode task) {
    return TaskOrigin.claimedBy(Answers.name(task), TaskOrigin.Resident.class).isPresent()
        && components().contains(Answers.facts(task, TaskStatusFacts.Origin.class).component());
  }

  /**
   * Refuses if the node has the last copy of something, or if that is not known.
   *
   * @param forced the effect of {@code --force}, for the refusal
   */
  public void requireNoLastCopy(String forced) throws InterruptedException {
    Optional<String> problem = run(Step.CHECK);
    if (problem.isPresent()) {
      throw new RefusedException(
          "%s. Nothing was changed; --force %s".formatted(problem.get(), forced));
    }
  }

  /** Runs a step whose outcome does not decide the command's, and prints any problem. */
  public void tell(Step step) throws InterruptedException {
    run(step).ifPresent(this::note);
  }

  /** Prints a problem that does not fail the command. */
  public void note(String problem) {
    command.commandLine().getErr().printf("note: %s%n", TerminalText.line(problem)).flush();
  }

  /** Runs a step; returns the last copies that are left and the failures, if there are any. */
  private Optional<String> run(Step step) throws InterruptedException {
    List<String> problems = new ArrayList<>();
    try {
      for (String component : components()) {
        problem(component, step).ifPresent(problems::add);
      }
    } catch (RefusedException e) {
      problems.add("the components that keep data on nodes can't be listed: " + e.getMessage());
    }
    return problems.isEmpty()
        ? Optional.empty()
        : Optional.of(Display.of(command).named(String.join(". ", problems)));
  }

  private Optional<String> problem(String component, Step step) throws InterruptedException {
    TaskId id = new TaskId("node-%s-%s".formatted(step.text(), UUID.randomUUID()));
    Map<String, String> options =
        step == Step.REMOVED
            ? Map.of("not-on", node)
            : Map.of("time-limit", STEP_LIMIT.multipliedBy(2).toSeconds() + "s");
    var task =
        new TaskSubmission(
            id,
            "run-component",
            component,
            "*",
            ReleaseFacts.DRAIN,
            DataSteps.input(node, step.text()),
            options);
    Unfinished unfinished =
        Unfinished.of(
            step == Step.CHECK
                ? "Task %s goes on checking the data of %s; it changes nothing"
                    .formatted(id, component)
                : "Task %s goes on with the step '%s' of %s, and later components are not told"
                    .formatted(id, step.text(), component),
            "To follow it: mycelium describe task " + id);
    try (Unfinished.Hook _ = unfinished.onExit(command.commandLine().getErr())) {
      var _ = client.json(TasksApi.SUBMIT_TASK.at().body(TaskBody.of(task)));
      Task ended = new Task(await(id));
      if (!ended.hasSucceeded()) {
        throw new RefusedException(Display.withoutFrames(ended.reason()).strip());
      }
      return DataSteps.lastCopies(node, step.text(), id.value(), ResultPrinter.text(ended));
    } catch (RefusedException e) {
      return Optional.of(DataSteps.failure(component, node, step.text(), e));
    }
  }

  /** A task that is late is cancelled, so that it can't undo the step of a later command. */
  private JsonNode await(TaskId id) throws InterruptedException {
    try {
      return new TaskWaiting(QUIET, command)
          .await(client, id, new PrintWriter(Writer.nullWriter()));
    } catch (RefusedException stillOpen) {
      try {
        return new TaskWaiting(STEP_LIMIT, command)
            .await(client, id, command.commandLine().getErr());
      } catch (RefusedException late) {
        var _ = client.postIdempotent("/v1/tasks/%s/cancel".formatted(id), new byte[0]);
        throw late;
      }
    }
  }
}
