package io.mycelium.cli.task;

import io.mycelium.audit.option.TaskOptionTable;
import io.mycelium.cli.output.TerminalText;
import io.mycelium.fleet.api.TaskSubmission;
import io.mycelium.fleet.client.ApiClient;
import io.mycelium.fleet.client.Task;
import io.mycelium.fleet.operator.RefusedException;
import io.mycelium.fleet.routes.TaskStatusFacts;
import io.mycelium.fleet.routes.TasksApi;
import java.io.PrintWriter;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Submits a task with the option {@code reuse}, and says what that means for its component. */
final class Reuse {
  private Reuse() {}

  static boolean isWanted(TaskSubmission task) {
    return TaskOptionTable.REUSE.read(task.options()).orElse(false);
  }

  /** Returns the answer, whose name is the id that the fleet has chosen. */
  static Task submit(ApiClient client, TaskSubmission task, boolean hasOwnId, PrintWriter err) {
    if (hasOwnId) {
      throw new RefusedException("a task with --reuse is named after its work; leave out --id");
    }
    Task accepted =
        new Task(client.json(TasksApi.SUBMIT_TASK.at().body(TasksApi.TaskBody.of(task))));
    TaskStatusFacts.Reuse facts = accepted.facts(TaskStatusFacts.Reuse.class);
    err.println(notice(task.component(), facts.leftOut()));
    if (facts.reused()) {
      err.println(
          (accepted.hasEnded()
                  ? "Reused task %s, so nothing ran."
                  : "Task %s is doing this work already.")
              .formatted(accepted.id()));
    }
    err.flush();
    return accepted;
  }

  /** Names the inputs of a component that reuse does not compare. */
  static String notice(String component, @Nullable List<String> leftOut) {
    return TerminalText.line(
        Stream.concat(
                Objects.requireNonNullElse(leftOut, List.<String>of()).stream(),
                Stream.of("its state folder"))
            .collect(
                Collectors.joining(
                    ", ",
                    "Reuse does not notice what %s reads from ".formatted(component),
                    ", or software of the node.")));
  }
}
