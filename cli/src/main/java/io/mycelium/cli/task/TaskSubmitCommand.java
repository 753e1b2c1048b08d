package io.mycelium.cli.task;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.api.TaskId;
import io.mycelium.cli.base.FleetCommand;
import io.mycelium.cli.output.ExitCodes;
import io.mycelium.cli.output.TerminalText;
import io.mycelium.fleet.api.TaskSubmission;
import io.mycelium.fleet.client.ApiClient;
import io.mycelium.fleet.client.FleetClient;
import io.mycelium.fleet.client.Task;
import io.mycelium.fleet.routes.TasksApi;
import io.mycelium.fleet.routes.TasksApi.TaskBody;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Submits a task and, if told so, waits for its outcome. */
@Command(name = "submit", description = "Submits a task.")
final class TaskSubmitCommand extends FleetCommand {

  @Mixin private final FileOptions files = new FileOptions();
  @Mixin private final TaskWaiting waiting = new TaskWaiting();
  @Mixin private final TaskOptions scheduling = new TaskOptions();
  @Mixin private final VariableOptions variables = new VariableOptions();

  @Option(names = "--id", description = "The task's id; a new one by default.")
  private @Nullable String id;

  @Option(
      names = "--kind",
      description =
          "run-component, network-coordination, manage-storage or host-virtual-machine (default:"
              + " ${DEFAULT-VALUE}).",
      defaultValue = "run-component")
  private String kind = "run-component";

  @Option(names = "--component", description = "The component that a run-component task runs.")
  private String component = "";

  @Option(
      names = "--versions",
      description = "The range of acceptable versions.",
      defaultValue = "*")
  private String versions = "*";

  @Option(names = "--operation", description = "The component's operation to run.")
  private String operation = "";

  @Option(names = "--input", description = "The input as text, or @FILE.")
  private String input = "";

  @Option(
      names = "--raw",
      description = "Sends the bytes of @FILE without converting text to UTF-8.")
  private boolean raw;

  @Option(names = "--trace", description = "With --wait, shows the stack trace of a failure.")
  private boolean trace;

  @Override
  public Integer call() {
    ApiClient client = fleet.client();
    TaskSubmission task = files.upload(client, scheduling.apply(task(), fleet));
    boolean waits = waiting.isWanted() || files.wantsOutputs();
    if (!task.options().containsKey("node") && !output.isForPrograms()) {
      fleet.nodeHint("run the task there").ifPresent(this::note);
    }
    FleetClient tasks = new FleetClient(client);
    Optional<String> earlier =
        id == null
            ? Optional.empty()
            : EarlierWork.task(tasks, task.id(), waits ? waiting.limit() : Duration.ZERO, err());
    Task shared = Reuse.isWanted(task) ? Reuse.submit(client, task, id != null, err()) : null;
    Unfinished unfinished =
        Unfinished.task(
            shared == null ? task.id() : shared.id(), fleet, files.outputFolder().orElse(null));
    JsonNode answer;
    if (shared != null) {
      answer = waits ? waiting.await(client, shared.id(), unfinished, err()) : shared.json();
    } else if (waits) {
      answer = waiting.run(client, task, unfinished, err());
    } else {
      answer =
          unfinished.submitting(
              err(), () -> client.json(TasksApi.SUBMIT_TASK.at().body(TaskBody.of(task))));
    }
    earlier.ifPresent(this::note);
    print(output.one(answer, trace));
    if (waits) {
      Task ended = new Task(answer);
      boolean isForPeople = !output.isForPrograms();
      ResultVersions made =
          isForPeople ? ResultVersions.of(ended, tasks, versions) : ResultVersions.UNKNOWN;
      files.finish(client, fleet, ended, made, true);
      if (isForPeople && !ended.hasSucceeded()) {
        note(TerminalText.line(TaskOutputCommand.whereItsOutputIs(ended, fleet)));
      }
    } else if (!output.isForPrograms() && !new Task(answer).hasEnded()) {
      unfinished.print(err());
    }
    boolean good = !waits || new Task(answer).hasSucceeded();
    return ExitCodes.of(good);
  }

  private TaskSubmission task() {
    return checked(
        () ->
            new TaskSubmission(
                new TaskId(id == null ? "task-" + UUID.randomUUID() : id),
                kind,
                component,
                versions,
                operation,
                variables.checked(inputBytes()),
                Map.of()));
  }

  private byte[] inputBytes() {
    return input.startsWith("@")
        ? InputFile.read(Path.of(input.substring(1)), raw)
        : input.getBytes(StandardCharsets.UTF_8);
  }
}
