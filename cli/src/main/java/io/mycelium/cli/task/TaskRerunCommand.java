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
import io.mycelium.fleet.client.FleetClient;
import io.mycelium.fleet.client.Task;
import io.mycelium.fleet.operator.RefusedException;
import io.mycelium.fleet.routes.ResourcesApi;
import io.mycelium.fleet.routes.StepsApi.StepFacts;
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
        "%nThe exit status is 0 only if the new task succeeds with the same result and output files. Of a pipeline, each task of its steps runs again and is compared.")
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

  @Option(
      names = "--parallel",
      paramLabel = "N",
      description =
          "For a pipeline: the maximum number of unfinished tasks (default: ${DEFAULT-VALUE}).",
      defaultValue = "8")
  private int parallel;

  @Override
  public Integer call() {
    if (parallel < 1) {
      throw usage("--parallel is %d; give 1 or more".formatted(parallel));
    }
    ApiClient client = fleet.client();
    String whole = Names.whole(client, ResourceKind.TASKS, name);
    String newId = Objects.requireNonNullElseGet(id, () -> "task-" + UUID.randomUUID());
    Task first = new Task(client.json(ResourcesApi.one(ResourceKind.TASKS, whole)));
    String resume =
        "task rerun %s --id %s".formatted(FleetOptions.word(whole), FleetOptions.word(newId));
    // The fleet refuses to rerun a run as one task, so no verdict rests on a missing answer.
    List<StepFacts> steps =
        EarlierWork.find(() -> StepReport.steps(new FleetClient(client), first.id()))
            .orElse(List.of());
    return steps.isEmpty()
        ? rerunTask(client, first, newId, resume)
        : rerunSteps(new FleetClient(client), first, steps, newId, resume);
  }

  private int rerunSteps(
      FleetClient client, Task run, List<StepFacts> steps, String newId, String resume) {
    if (!run.hasSucceeded()) {
      throw new RefusedException(
          "run %s has the state '%s', and only the steps of one that has succeeded can be compared; let the pipeline run to its end first"
              .formatted(run.id(), run.state()));
    }
    EarlierWork.task(client, Refusals.ofIllegal(() -> new TaskId(newId + ".1")), limit, err())
        .ifPresent(this::note);
    List<StepReruns.Rerun> reruns =
        Unfinished.of(
                "The comparison is incomplete; its open tasks go on, and no further ones start",
                "To continue it: mycelium %s --parallel %d%s"
                    .formatted(resume, parallel, fleet.asOptions()))
            .during(
                err(),
                () -> new StepReruns(client, newId, parallel, limit, err()).of(run.id(), steps));
    List<String> differences =
        reruns.stream().flatMap(rerun -> rerun.differences().stream()).toList();
    ObjectNode answer = verdict(run, run, differences);
    reruns.stream()
        .map(rerun -> rerun.task().value())
        .forEach(Answers.editable(answer).putArray("reruns")::add);
    done(
        answer,
        "The steps of run %s ran again, in %d %s named %s.N.\n%s"
            .formatted(
                run.id(),
                reruns.size(),
                reruns.size() == 1 ? "task" : "tasks",
                newId,
                differences.isEmpty()
                    ? "Their results and output files are equal to the earlier ones."
                    : "The outcome differs:\n  " + String.join("\n  ", differences)));
    return ExitCodes.of(differences.isEmpty());
  }

  private int rerunTask(ApiClient client, Task first, String newId, String resume) {
    String whole = first.id().value();
    Optional<String> earlier =
        Optional.ofNullable(id)
            .flatMap(
                given ->
                    EarlierWork.task(
                        new FleetClient(client),
                        Refusals.ofIllegal(() -> new TaskId(given)),
                        limit,
                        err()));
    TaskId accepted =
        new TaskId(client.send(TasksApi.RERUN_TASK.at(whole).query("id", newId)).name());

    earlier.ifPresent(this::note);

    Unfinished unfinished = Unfinished.task(accepted, resume, fleet);
    Task second =
        new Task(new TaskWaiting(limit, spec()).await(client, accepted, unfinished, err()));
    List<String> differences = RunDifferences.between(first, second, client);
    done(verdict(first, second, differences), text(whole, second, differences));
    return ExitCodes.of(second.hasSucceeded() && differences.isEmpty());
  }

  private static ObjectNode verdict(Task first, Task shown, List<String> differences) {
    ObjectNode answer = shown.json().deepCopy();
    ObjectNode facts = Answers.editable(answer);
    facts.put("rerun-of", first.id().value()).put("equal", differences.isEmpty());
    differences.forEach(facts.putArray("differences")::add);
    return answer;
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
