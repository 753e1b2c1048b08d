package io.mycelium.cli.task;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.mycelium.api.TaskId;
import io.mycelium.cli.base.FleetCommand;
import io.mycelium.cli.client.Answers;
import io.mycelium.cli.client.FleetOptions;
import io.mycelium.cli.client.Names;
import io.mycelium.cli.client.SecondsConverter;
import io.mycelium.cli.output.Display;
import io.mycelium.cli.output.ExitCodes;
import io.mycelium.cli.output.Refusals;
import io.mycelium.fleet.api.ResourceKind;
import io.mycelium.fleet.client.ApiClient;
import io.mycelium.fleet.client.FileTransfers;
import io.mycelium.fleet.client.FleetClient;
import io.mycelium.fleet.client.Task;
import io.mycelium.fleet.routes.ResourcesApi;
import io.mycelium.fleet.routes.TasksApi;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Runs the work of an ended task again, and compares the outcomes. */
@Command(
    name = "rerun",
    description =
        "Runs the same release on the same inputs as a new task, and says whether the outputs are equal.",
    footer =
        "%nThe exit status is 0 only if the new task succeeds with the same result and output files.")
final class TaskRerunCommand extends FleetCommand {

  @Parameters(paramLabel = "TASK")
  private String name = "";

  @Option(
      names = "--timeout",
      paramLabel = "SECONDS",
      description = "How long to wait; the task goes on afterwards (default: ${DEFAULT-VALUE}).",
      converter = SecondsConverter.class,
      defaultValue = "300")
  private Duration limit = Duration.ZERO;

  @Option(
      names = "--id",
      description = "The new task's id; a new one by default. Repeat it to go on waiting.")
  private @Nullable String id;

  @Override
  public Integer call() {
    ApiClient client = fleet.client();
    String whole = Names.whole(client, ResourceKind.TASKS, name);
    String newId = Objects.requireNonNullElseGet(id, () -> "task-" + UUID.randomUUID());
    Optional<String> earlier =
        Optional.ofNullable(id)
            .flatMap(
                given ->
                    EarlierWork.task(
                        new FleetClient(client), Refusals.ofIllegal(() -> new TaskId(given))));
    TaskId accepted =
        new TaskId(client.send(TasksApi.RERUN_TASK.at(whole).query("id", newId)).name());
    Task first = new Task(client.json(ResourcesApi.one(ResourceKind.TASKS, whole)));
    earlier.ifPresent(this::note);
    String resume =
        "task rerun %s --id %s".formatted(FleetOptions.word(whole), FleetOptions.word(newId));
    Unfinished unfinished = Unfinished.task(accepted, resume, fleet);
    Task second =
        new Task(new TaskWaiting(limit, spec()).await(client, accepted, unfinished, err()));
    List<String> differences =
        RunDifferences.between(
            first,
            second,
            // Equal lists need not be read, and those of an old task may have expired.
            task ->
                first.outputs().equals(second.outputs())
                    ? task.outputs()
                    : new FileTransfers(client).of(task.id()).expand(task.outputs()));
    ObjectNode answer = second.json().deepCopy();
    ObjectNode facts = Answers.editable(answer);
    facts.put("rerun-of", whole).put("equal", differences.isEmpty());
    differences.forEach(facts.putArray("differences")::add);
    done(answer, text(whole, second, differences));
    return ExitCodes.of(second.hasSucceeded() && differences.isEmpty());
  }

  private static String text(String first, Task second, List<String> differences) {
    String ended =
        second.hasSucceeded()
            ? "Task %s ran %s again.".formatted(second.id(), ResultVersions.release(second))
            : "Task %s %s: %s"
                .formatted(second.id(), second.state(), Display.withoutFrames(second.reason()));
    if (!differences.isEmpty()) {
      return "%s\nIt differs from task %s:\n  %s"
          .formatted(ended, first, String.join("\n  ", differences));
    }
    return second.hasSucceeded()
        ? "%s\nIts result and output files are equal to those of task %s.".formatted(ended, first)
        : "%s\nTask %s ended in the same state, with the same output files."
            .formatted(ended, first);
  }
}
