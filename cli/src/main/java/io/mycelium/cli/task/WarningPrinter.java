package io.mycelium.cli.task;

import io.mycelium.cli.output.TerminalText;
import io.mycelium.fleet.client.Task;
import io.mycelium.fleet.routes.TaskStatusFacts;
import java.io.PrintWriter;
import java.util.stream.Stream;

/** Prints the warnings of a task. */
public final class WarningPrinter {
  private WarningPrinter() {}

  /** Prints one line for each warning. */
  public static void print(Task task, PrintWriter err) {
    lines(task).forEach(err::println);
    err.flush();
  }

  static Stream<String> lines(Task task) {
    return task.facts(TaskStatusFacts.Warnings.class).warnings().stream()
        .map(text -> TerminalText.line("warning: " + text));
  }
}
