package io.mycelium.cli.declared;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.api.TaskId;
import io.mycelium.cli.client.FleetOptions;
import io.mycelium.cli.client.Names;
import io.mycelium.cli.output.Display;
import io.mycelium.cli.output.Refusals;
import io.mycelium.cli.output.TerminalText;
import io.mycelium.cli.task.LocalInputs;
import io.mycelium.cli.task.RunReleases;
import io.mycelium.cli.task.StepReport;
import io.mycelium.cli.task.TaskWaiting;
import io.mycelium.cli.task.Unfinished;
import io.mycelium.cli.task.WarningPrinter;
import io.mycelium.distribution.Deadline;
import io.mycelium.distribution.extension.Extension;
import io.mycelium.distribution.extension.Scope;
import io.mycelium.distribution.extension.Step;
import io.mycelium.fleet.api.ApiError;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.api.ResourceKind;
import io.mycelium.fleet.api.TaskSubmission;
import io.mycelium.fleet.client.ApiClient;
import io.mycelium.fleet.client.FleetClient;
import io.mycelium.fleet.client.JobClient;
import io.mycelium.fleet.client.Polling;
import io.mycelium.fleet.client.Task;
import io.mycelium.fleet.operator.RefusedException;
import io.mycelium.fleet.operator.UndecidedException;
import io.mycelium.fleet.routes.TaskStatusFacts;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Model.CommandSpec;

/**
 * Submits the tasks of a declared command, and waits for them.
 *
 * @param limit the value of {@code --timeout}
 * @param inputs the files and folders that the user has named as input files
 */
record ComponentTasks(
    Extension extension,
    FleetOptions fleet,
    ApiClient client,
    CommandSpec command,
    Duration limit,
    List<Path> inputs) {
  /** Progress is shown only for a wait that is longer than this. */
  static final Duration QUIET = Duration.ofSeconds(2);

  private static final Duration POLL = Duration.ofMillis(100);

  /** An operation that keeps to the timeout itself gets this much more, to be placed and loaded. */
  private static final Duration MARGIN = Duration.ofMinutes(2);

  /** How long no node may be eligible before a task with options is given up. */
  private static final Duration PLACEMENT_LIMIT = Duration.ofSeconds(3);

  private static final Duration START_LIMIT = Duration.ofSeconds(10);

  private static final Pattern ROW_NAME = Pattern.compile("[a-z0-9-]{1,63}");

  Rows rows(String table) {
    return new Rows(client, extension.component(), extension.table(table).orElseThrow());
  }

  /** Runs an operation, and returns its result: JSON, or else text. */
  Object run(Step.Run step, Scope scope) throws InterruptedException {
    TaskId id = newId(step);
    Task task = submit(id, step, scope, QUIET, Duration.ZERO);
    if (!task.hasEnded()) {
      if (!scope.texts(step.options()).isEmpty()) {
        requirePlaced(id, "task");
      }
      task = await(id, step.input().containsValue("{timeout}"));
    }
    WarningPrinter.print(task, command.commandLine().getErr());
    return result(task);
  }

  private TaskId newId(Step.Run step) {
    String name = "%.80s".formatted(extension.verb() + "-" + step.operation()).replace('$', '-');
    return new TaskId(name + "-" + UUID.randomUUID());
  }

  /** Submits an operation, and returns at once. Says so if the chosen id has this task already. */
  TaskId submit(Step.Submit step, Scope scope) {
    String chosen = scope.text(step.id());
    if (chosen.isEmpty()) {
      return submit(newId(step.task()), step.task(), scope, Duration.ZERO, limit).id();
    }
    TaskId id = Refusals.ofIllegal(() -> new TaskId(chosen));
    List<String> notices =
        new RunReleases(new FleetClient(client))
            .ofEarlier(id, limit, command.commandLine().getErr());
    var _ = submit(id, step.task(), scope, Duration.ZERO, limit);
    notices.forEach(this::progress);
    return id;
  }

  /** See {@link Step.Started}. It does not wait for a task that no node can take now. */
  boolean hasStarted(TaskId id) {
    FleetClient tasks = new FleetClient(client);
    Deadline end = Deadline.after(Collections.min(List.of(limit, START_LIMIT)));
    Task task;
    do {
      try {
        task = tasks.await(id, POLL);
        if (task.hasSucceeded() || !StepReport.steps(tasks, id).isEmpty()) {
          return true;
        }
      } catch (RefusedException e) {
        if (JobClient.isPassing(e)) {
          return false;
        }
        throw e;
      }
      if (task.hasEnded()) {
        var _ = result(task);
      }
    } while (!end.isOver() && whyNotPlaced(task).isEmpty());
    return false;
  }

  private static Map<String, String> whyNotPlaced(Task task) {
    return Objects.requireNonNullElse(task.facts(TaskStatusFacts.Details.class).whyNot(), Map.of());
  }

  /** The whole id of one of the component's tasks. */
  TaskId own(String typed) {
    TaskId id = new TaskId(Names.whole(client, ResourceKind.TASKS, typed));
    Task task = new FleetClient(client).await(id, Duration.ZERO);
    if (!task.facts(TaskStatusFacts.Details.class)
        .loads()
        .getFirst()
        .startsWith(extension.component() + " ")) {
      throw new RefusedException(
          "task %s is not one of %s; 'mycelium get tasks --component %s' lists those"
              .formatted(id, extension.component(), extension.component()));
    }
    return id;
  }

  /** The result of a task that has ended: JSON, or else text. Throws the task's failure. */
  static Object result(Task task) {
    if (!task.hasSucceeded()) {
      String message = task.facts(TaskStatusFacts.Failure.class).message();
      throw new RefusedException(
          message.isEmpty()
              ? "task %s is %s: %s"
                  .formatted(task.id(), task.state(), Display.withoutFrames(task.reason()))
              : message);
    }
    try {
      return Objects.requireNonNullElse(Json.MAPPER.readValue(task.result(), Object.class), "");
    } catch (IOException _) {
      return new String(task.result(), UTF_8);
    }
  }

  private Task await(TaskId id, boolean limitsItself) {
    Unfinished unfinished = Unfinished.task(id, fleet);
    TaskWaiting waiting = new TaskWaiting(limitsItself ? limit.plus(MARGIN) : limit, command);
    PrintWriter err = command.commandLine().getErr();
    try {
      return new Task(unfinished.onExit(err, () -> waiting.await(client, id, err)));
    } catch (RefusedException late) {
      if (limitsItself && !(late instanceof UndecidedException)) {
        cancel(id.value());
        throw new UndecidedException(late.getMessage() + "; it was cancelled", late);
      }
      throw unfinished.addedTo(late);
    }
  }

  /** Submits the task of a new row, and returns the row. */
  JsonNode start(Step.Start step, Scope scope) {
    Rows rows = rows(step.table());
    String item = rows.table().item();
    String name = scope.text(step.name());
    if (!ROW_NAME.matcher(name).matches()) {
      throw new RefusedException(
          "the name '%s' is not 1 to 63 lower-case letters, digits and hyphens".formatted(name));
    }
    List<JsonNode> earlier = rows.named(name);
    if (!earlier.stream().allMatch(Rows::hasEnded)) {
      throw new RefusedException(
          "%s %s already runs; stop it, or choose another name".formatted(item, name));
    }
    // Old tasks leave the table but keep their ids, and a taken id would answer with its task.
    FleetClient tasks = new FleetClient(client);
    TaskId id =
        Stream.iterate(earlier.size() + 1, run -> run + 1)
            .map(run -> new TaskId("%s.%s.%d".formatted(extension.verb(), name, run)))
            .filter(each -> tasks.task(each).filter(Task::hasEnded).isEmpty())
            .findFirst()
            .orElseThrow();
    if (tasks.task(id).isPresent()) {
      throw new RefusedException(
          "%s %s already runs; stop it, or choose another name".formatted(item, name));
    }
    var _ = submit(id, step.task(), scope, Duration.ZERO, Duration.ZERO);
    requirePlaced(id, item);
    return rows.ofTask(id.value());
  }

  /** Waits for the end for {@code wait}, and through an outage for {@code patience}. */
  private Task submit(TaskId id, Step.Run step, Scope scope, Duration wait, Duration patience) {
    String component =
        step.kind().equals(Extension.USUAL_KIND) ? extension.component().value() : "";
    byte[] input = Json.write(scope.object(step.input())).getBytes(UTF_8);
    try {
      TaskSubmission task =
          new TaskSubmission(
                  id,
                  step.kind(),
                  component,
                  "*",
                  step.operation(),
                  input,
                  scope.texts(step.options()))
              .withFiles(
                  step.files()
                      ? LocalInputs.upload(inputs, client, command.commandLine().getErr())
                      : List.of());
      PrintWriter err = command.commandLine().getErr();
      Supplier<Task> request = () -> new FleetClient(client).run(task, wait);
      return Unfinished.task(id, fleet)
          .submitting(err, () -> TaskWaiting.untilDecided(Deadline.after(patience), err, request));
    } catch (IllegalArgumentException e) {
      throw new RefusedException(String.valueOf(e.getMessage()), e);
    } catch (RefusedException e) {
      throw ApiError.NOT_FOUND.caused(e) && !extension.install().isEmpty()
          ? new RefusedException(e.getMessage() + "; " + extension.install(), e)
          : e;
    }
  }

  void cancel(String task) {
    new FleetClient(client).cancel(new TaskId(task));
  }

  /** Cancels a task for which no node is eligible, and throws with the reasons. */
  private void requirePlaced(TaskId id, String item) {
    Deadline end = Deadline.after(PLACEMENT_LIMIT);
    while (true) {
      Map<String, String> whyNot = whyNotPlaced(new FleetClient(client).await(id, Duration.ZERO));
      if (whyNot.isEmpty()) {
        return;
      }
      if (end.isOver()) {
        cancel(id.value());
        throw new RefusedException(
            whyNot.entrySet().stream()
                .map(each -> each.getKey() + ": " + each.getValue())
                .collect(Collectors.joining("; ", "no node can run the %s; ".formatted(item), "")));
      }
      Polling.pause(POLL);
    }
  }

  /** Reads a row until it meets the condition, its task has ended, or the time is over. */
  void await(Rows rows, String task, Duration patience, Predicate<JsonNode> condition) {
    long start = System.nanoTime();
    String shown = "";
    while (true) {
      JsonNode row = rows.ofTask(task);
      long waited = System.nanoTime() - start;
      if (condition.test(row) || Rows.hasEnded(row) || waited > patience.toNanos()) {
        return;
      }
      String line = (Rows.Row.of(row).state() + " " + Rows.Row.of(row).detail()).strip();
      if (waited > QUIET.toNanos() && !line.equals(shown)) {
        shown = line;
        progress(line);
      }
      Polling.pause(POLL);
    }
  }

  void progress(String line) {
    command
        .commandLine()
        .getErr()
        .printf("%s%n", TerminalText.line(Display.of(command).message(line)))
        .flush();
  }
}
