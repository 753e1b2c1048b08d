package io.mycelium.cli.task;

import io.mycelium.cli.base.FleetCommand;
import io.mycelium.cli.client.FleetOptions;
import io.mycelium.cli.client.Names;
import io.mycelium.cli.output.Display;
import io.mycelium.cli.output.ExitCodes;
import io.mycelium.cli.output.TerminalText;
import io.mycelium.fleet.api.ResourceKind;
import io.mycelium.fleet.client.ApiClient;
import io.mycelium.fleet.client.FleetClient;
import io.mycelium.fleet.client.Task;
import io.mycelium.fleet.operator.RefusedException;
import io.mycelium.fleet.routes.AuditApi;
import io.mycelium.fleet.routes.ResourcesApi;
import io.mycelium.fleet.routes.StepsApi.StepFacts;
import io.mycelium.fleet.routes.TaskStatusFacts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Fetches the output files of a task, or prints its result. */
@Command(
    name = "output",
    description = "Fetches the output files of a task that has ended; continues a broken download.",
    footer = "%nThe exit status is 1 unless the task has succeeded, or --stdout has printed all.")
final class TaskOutputCommand extends FleetCommand implements Callable<Integer> {

  @Mixin private final TaskWaiting waiting = new TaskWaiting();

  @Parameters(paramLabel = "TASK")
  private String name = "";

  @Option(
      names = "--output-dir",
      paramLabel = "DIR",
      description = "The folder for the files (default: the current one).")
  private @Nullable Path folder;

  @Mixin private final FetchOptions fetching = new FetchOptions();

  @Option(
      names = "--result",
      description =
          "Prints the task's result instead, as 'run' does: exactly, unless to a terminal.")
  private boolean result;

  @Option(
      names = "--stdout",
      description =
          "Prints the whole standard output of a program in the same way, however its attempt ended.")
  private boolean stdout;

  @Option(
      names = "--attempt",
      paramLabel = "NUMBER",
      description = "With --stdout: of this attempt (default: the last).")
  private @Nullable Long attempt;

  @Option(
      names = "--all-steps",
      description =
          "For the run of a pipeline, also a failed one: fetches each item that has succeeded instead, as STEP/ITEM/FILE.")
  private boolean allSteps;

  @Option(
      names = "--step",
      paramLabel = "STEP",
      description = "The same for one step; may be repeated.")
  private List<String> steps = new ArrayList<>();

  @Override
  public Integer call() {
    checkOptions();
    OutputFolder into =
        folder == null
            ? new OutputFolder(Path.of("."), fetching.overwrites())
            : fetching.into(folder, line());
    ApiClient client = fleet.client();
    Task task = find(client);
    if (!task.hasEnded() && (attempt == null || attempt >= lastAttempt(task))) {
      Unfinished unfinished =
          stdout
              ? Unfinished.task(
                  task.id(),
                  "task output %s --wait --stdout%s"
                      .formatted(
                          FleetOptions.word(task.id().value()),
                          attempt == null ? "" : " --attempt " + attempt),
                  fleet)
              : wantsSteps()
                  ? Unfinished.task(task.id(), ofSteps(task) + " --wait" + into.asOptions(), fleet)
                  : Unfinished.task(task.id(), fleet, result ? null : into);
      if (!waiting.isWanted()) {
        throw unfinished.addedTo(
            new RefusedException(
                "task %s is %s, and has no outputs before its end"
                    .formatted(task.id(), task.state())));
      }
      task = new Task(waiting.await(client, task.id(), unfinished, err()));
    }
    if (EarlierWork.isErased(task)) {
      throw new RefusedException(
          "task %s was erased, and with it its outputs".formatted(task.id()));
    }
    if (wantsSteps()) {
      return fetchSteps(client, task, into);
    }
    long wanted = attempt == null ? lastAttempt(task) : attempt;
    if (stdout && !(task.hasSucceeded() && wanted == lastAttempt(task))) {
      return printStdout(client, task, wanted);
    }
    FileOptions.incomplete(task).ifPresent(this::note);
    ResultVersions made = ResultVersions.of(task, new FleetClient(client), "*");
    made.sentence()
        .filter(_ -> made.isOutdated() || !(result || stdout || output.isForPrograms()))
        .ifPresent(this::note);
    if (result || stdout) {
      return printResult(client, task);
    }
    WarningPrinter.print(task, err());
    String done = FileOptions.fetch(client, fleet, task, into, err());
    done(task.json(), done);
    if (!task.hasSucceeded()) {
      throw new RefusedException(
          "task %s %s: %s\n%s%s"
              .formatted(
                  task.id(),
                  task.state(),
                  Display.withoutFrames(task.reason()),
                  whereItsOutputIs(task, fleet),
                  StepOutputs.advice(task.id(), fleet)));
    }
    if (task.outputs().isEmpty() && !output.isForPrograms()) {
      note(TerminalText.line(whereItsOutputIs(task, fleet)));
    }
    return ExitCodes.DONE;
  }

  private boolean wantsSteps() {
    return allSteps || !steps.isEmpty();
  }

  /** This command for a notice, without its folder. */
  private String ofSteps(Task task) {
    return "task output "
        + FleetOptions.word(task.id().value())
        + (allSteps ? " --all-steps" : "")
        + steps.stream()
            .map(step -> " --step " + FleetOptions.word(step))
            .collect(Collectors.joining());
  }

  private int fetchSteps(ApiClient client, Task run, OutputFolder into) {
    FleetClient tasks = new FleetClient(client);
    List<StepFacts> chosen = new StepItems(tasks, run.id()).steps(steps);
    WarningPrinter.print(run, err());
    into.create();
    StepOutputs outputs = new StepOutputs(tasks, into, err());
    StepOutputs.Fetched fetched =
        Unfinished.fetch(into, ofSteps(run), fleet)
            .during(err(), () -> outputs.fetch(run.id(), chosen));
    EarlierOutputs earlier = new EarlierOutputs(into, ofSteps(run), fleet);
    Set<String> ofRun = new HashSet<>(outputs.files());
    if (folder != null && !allSteps) {
      ofRun.addAll(earlier.fetchedAmong(outputs.ofOtherSteps(run.id(), chosen)));
    }
    earlier.settle(ofRun, run.hasSucceeded() && fetched.refused() == 0, err());
    done(run.json(), fetched.sentence());
    if (!run.hasSucceeded()) {
      throw new RefusedException(
          "these are only the items that have succeeded; run %s %s: %s"
              .formatted(run.id(), run.state(), Display.withoutFrames(run.reason())));
    }
    return ExitCodes.of(fetched.refused() == 0);
  }

  private void checkOptions() {
    if (folder == null) {
      fetching.requireNoRule(line());
    }
    if ((allSteps && !steps.isEmpty()) || (wantsSteps() && (result || stdout))) {
      throw usage("give only one of --all-steps, --step, --result and --stdout");
    }
    if ((result || stdout)
        && (output.isForPrograms()
            || fetching.overwrites()
            || (folder != null && !folder.equals(Path.of("."))))) {
      throw usage(
          "%s prints the bytes alone; leave out -o, --output-dir and --overwrite, and add >FILE"
              .formatted(result ? "--result" : "--stdout"));
    }
    if (result && stdout) {
      throw usage("give either --result or --stdout");
    }
    if (attempt != null && (!stdout || attempt < 1)) {
      throw usage(
          stdout
              ? "--attempt is %d; attempts are counted from 1".formatted(attempt)
              : "--attempt needs --stdout; only the last attempt has a result and files");
    }
  }

  private static long lastAttempt(Task task) {
    return task.facts(TaskStatusFacts.Summary.class).attempt();
  }

  private int printStdout(ApiClient client, Task task, long wanted) {
    if (wanted > lastAttempt(task) || wanted == 0) {
      throw new RefusedException(
          "task %s has had %d attempts; see 'mycelium describe task %s'"
              .formatted(task.id(), lastAttempt(task), task.id()));
    }
    Duration limit =
        waiting.isWanted() || waiting.limit().compareTo(StoredStdout.PATIENCE) < 0
            ? waiting.limit()
            : StoredStdout.PATIENCE;
    TaskStatusFacts.LogFile file =
        withProgress(
            "",
            status -> {
              status.accept("Waiting for the node to store the standard output");
              return new StoredStdout(wanted, fleet).await(task, () -> find(client), limit);
            });
    err().printf("Attempt %d did not succeed, so its output may be partial.%n", wanted).flush();
    new ResultPrinter(line(), fleet, client).printStdout(task, file);
    return ExitCodes.DONE;
  }

  private int printResult(ApiClient client, Task task) {
    if (!task.hasSucceeded()) {
      throw new RefusedException(
          "task %s has no result, because its state is '%s'. %s"
              .formatted(task.id(), task.state(), whereItsOutputIs(task, fleet)));
    }
    if (!task.json().path("facts").has("result")) {
      throw new RefusedException(
          "the result of task %s can't be read; 'mycelium describe task %s' shows what is left of it"
              .formatted(task.id(), task.id()));
    }
    if (new ResultPrinter(line(), fleet, client).print(task)) {
      note(FileOptions.notFetched(task, fleet));
    }
    return ExitCodes.DONE;
  }

  /** The command that shows an ended task's standard output. */
  static String whereItsOutputIs(Task task, FleetOptions fleet) {
    String which = FleetOptions.word(task.id().value()) + fleet.asOptions();
    return task.hasSucceeded()
        ? "To print its result: mycelium task output %s --result".formatted(which)
        : "To read what it printed: mycelium task logs " + which;
  }

  private Task find(ApiClient client) {
    String id = Names.whole(client, ResourceKind.TASKS, name);
    Task task = new Task(client.json(ResourcesApi.one(ResourceKind.TASKS, id)));
    // Only the events of an archived task name its outputs.
    return EarlierWork.isArchived(task)
        ? new Task(
            client
                .json(AuditApi.GET_FLEET_AT.at().query("kind", "tasks").query("name", id))
                .at("/tasks/0"))
        : task;
  }
}
