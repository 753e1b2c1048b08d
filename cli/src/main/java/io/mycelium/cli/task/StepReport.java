package io.mycelium.cli.task;

import io.mycelium.api.TaskId;
import io.mycelium.cli.client.FleetOptions;
import io.mycelium.cli.output.Display;
import io.mycelium.cli.output.OutputOptions;
import io.mycelium.cli.output.ProgressBar;
import io.mycelium.cli.output.ProgressLines;
import io.mycelium.cli.output.TerminalText;
import io.mycelium.distribution.Deadline;
import io.mycelium.fleet.client.FleetClient;
import io.mycelium.fleet.client.JobClient;
import io.mycelium.fleet.client.Task;
import io.mycelium.fleet.operator.RefusedException;
import io.mycelium.fleet.routes.StepsApi;
import io.mycelium.fleet.routes.StepsApi.StepFacts;
import io.mycelium.fleet.routes.StepsApi.StepItemFacts;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;

/** Shows the progress of a task with steps, and its end with the failures and their logs. */
public record StepReport(FleetOptions fleet, OutputOptions output, CommandLine command) {
  private static final Duration PROGRESS_EVERY = Duration.ofSeconds(1);
  private static final int MAX_FAILURES = 10;

  /** Creates an output folder before any work starts, and returns its name. */
  public static String created(Path folder, CommandLine command) {
    FetchOptions.of(command.getParseResult()).into(folder, command).create();
    return folder.toString();
  }

  /**
   * Waits for the task's end, and prints its steps. The notice of an early end names the folder.
   */
  public Task follow(TaskId id, Duration limit, @Nullable Path folder) {
    FleetClient client = new FleetClient(fleet.client());
    Task task =
        Unfinished.task(id, fleet, folder == null ? null : into(folder))
            .during(command.getErr(), () -> await(client, id, limit));
    PrintWriter to = output.isForPrograms() ? command.getErr() : command.getOut();
    int failures = 0;
    for (StepFacts step : steps(client, id)) {
      to.println(TerminalText.line(line(step)));
      if (step.failed() > 0) {
        failures += printFailures(client, id, step, MAX_FAILURES - failures, to);
      }
    }
    to.flush();
    WarningPrinter.print(task, command.getErr());
    return task;
  }

  /** Fetches the outputs of an ended task. */
  public void fetch(Task task, Path folder) {
    PrintWriter err = command.getErr();
    err.println(
        TerminalText.line(FileOptions.fetch(fleet.client(), fleet, task, into(folder), err)));
    err.flush();
  }

  private OutputFolder into(Path folder) {
    return FetchOptions.of(command.getParseResult()).into(folder, command);
  }

  private Task await(FleetClient client, TaskId id, Duration limit) {
    Deadline end = Deadline.after(limit);
    ProgressLines lines = new ProgressLines(command.getErr(), "");
    Set<String> shown = new HashSet<>();
    Map<String, StepFacts> last = new HashMap<>();
    while (true) {
      try {
        Task task = client.await(id, PROGRESS_EVERY);
        if (task.hasEnded()) {
          return task;
        }
        if (shown.add("")) {
          lines.accept("Task %s goes on if you stop this command.".formatted(id));
        }
        List<StepFacts> steps = task.state().equals("running") ? steps(client, id) : List.of();
        steps.stream()
            .filter(step -> !step.state().equals("waiting") || step.items() > 0)
            .filter(step -> !step.equals(last.put(step.step(), step)))
            .map(step -> ProgressBar.of(fraction(step)) + " " + TerminalText.line(line(step)))
            .forEach(lines);
        WarningPrinter.lines(task).filter(shown::add).forEach(lines);
        if (steps.isEmpty() || !task.reason().isEmpty()) {
          lines.accept(
              TerminalText.line(output.display().message(task.state() + " " + task.reason())));
        }
      } catch (RefusedException e) {
        if (!JobClient.isPassing(e)) {
          throw e;
        }
        lines.accept(TerminalText.line("Waiting for the fleet: " + e.getMessage()));
      }
      if (end.isOver()) {
        throw new RefusedException(
            "task %s has not ended after %d s".formatted(id, limit.toSeconds()));
      }
    }
  }

  private static double fraction(StepFacts step) {
    return step.items() == 0
        ? 0
        : (double) (step.ran() + step.reused() + step.failed()) / step.items();
  }

  /** The steps that a task has recorded. */
  public static List<StepFacts> steps(FleetClient client, TaskId id) {
    return client.api().send(StepsApi.LIST_STEPS.at(id)).items().stream()
        .map(step -> step.as(StepFacts.class))
        .toList();
  }

  private String line(StepFacts step) {
    int left = step.items() - step.ran() - step.reused() - step.failed() - step.running();
    String counts =
        Stream.of(
                count(step.ran(), "ran"),
                count(step.reused(), "reused"),
                count(step.failed(), "failed"),
                count(step.running(), "running"),
                count(
                    left,
                    switch (step.state()) {
                      case "running" -> "not started";
                      case "waiting" -> "waiting";
                      default -> "not done";
                    }))
            .filter(text -> !text.isEmpty())
            .collect(Collectors.joining(", "));
    return "%s: %s%s"
        .formatted(
            step.step(),
            !counts.isEmpty()
                ? counts
                : step.state().equals("stopped") ? "not started" : step.state(),
            step.reason().isEmpty()
                ? ""
                : " (%s)".formatted(output.display().message(step.reason())));
  }

  private static String count(int items, String state) {
    return items <= 0 ? "" : items + " " + state;
  }

  /** Returns how many it has printed. */
  private int printFailures(
      FleetClient client, TaskId id, StepFacts step, int most, PrintWriter to) {
    List<StepItemFacts> failed =
        client
            .api()
            .send(StepsApi.LIST_STEP_ITEMS.at(id, step.step()).query("state", "failed"))
            .items()
            .stream()
            .map(item -> item.as(StepItemFacts.class))
            .filter(item -> !item.task().isEmpty())
            .limit(most)
            .toList();
    for (StepItemFacts item : failed) {
      TaskId task = new TaskId(item.task());
      String reason = client.task(task).map(Task::reason).map(Display::withoutFrames).orElse("");
      to.println(
          TerminalText.line(
              "  %stask %s: %s"
                  .formatted(
                      item.item().isEmpty() ? "" : item.item() + ", ",
                      task,
                      output.display().message(reason))));
      JobReport.logEnd(client, task)
          .forEach(text -> to.println("    | " + TerminalText.line(text)));
    }
    return failed.size();
  }
}
