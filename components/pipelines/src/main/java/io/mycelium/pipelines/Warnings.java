package io.mycelium.pipelines;

import io.mycelium.api.TaskContext;
import io.mycelium.api.TaskFailedException;
import io.mycelium.api.json.Json;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Gatherers;

/**
 * The warnings of one attempt. Clients read the field {@value #FIELD} of the task's status and
 * result, which have size limits. The log has all warnings, with all names.
 */
final class Warnings {
  static final String FIELD = "warnings";

  private static final String STRICT = "strict";
  private static final int MAX_RESULT_BYTES = TaskContext.MAX_RESULT_BYTES / 4;
  private static final int MAX_STATUS_BYTES = TaskContext.MAX_STATUS_BYTES * 3 / 4;
  private static final int MAX_NAMES = 10;

  /** A node keeps 1,024 characters of a failure, which include its code and the last line. */
  private static final int MAX_FAILURE_BYTES = 750;

  private final TaskContext task;
  private final Strictness strictness;
  private final List<String> texts = new ArrayList<>();

  /** The warnings that fail the run. */
  private final List<String> fatal = new ArrayList<>();

  /** A problem with some items or files. */
  record Warning(String problem, List<String> names, String remedy) {
    String text() {
      return "%s: %s; %s".formatted(problem, Names.some(names, MAX_NAMES), remedy);
    }
  }

  Warnings(TaskContext task, Strictness strictness) {
    this.task = task;
    this.strictness = strictness;
  }

  /** Adds a warning that can stand beside a right result. */
  void add(String text) {
    add(text, strictness == Strictness.ALL);
  }

  void add(Warning warning) {
    add(warning.text());
    logFurtherNames(warning);
  }

  /** Adds a warning that may prove wrong, and so fails not even a strict check. */
  void addGuess(String text) {
    add(text, false);
  }

  /** Adds a warning which means that results may be missing or wrong. */
  void addUnsafe(String text) {
    add(text, strictness != Strictness.NONE);
  }

  void addUnsafe(Warning warning) {
    addUnsafe(warning.text());
    logFurtherNames(warning);
  }

  private void add(String text, boolean isFatal) {
    texts.add(text);
    if (isFatal) {
      fatal.add(text);
    }
    task.log("warning: " + text);
    task.status(Map.of(FIELD, within(texts, MAX_STATUS_BYTES)));
  }

  private void logFurtherNames(Warning warning) {
    warning.names().stream()
        .skip(MAX_NAMES)
        .gather(Gatherers.windowFixed(MAX_NAMES))
        .forEach(names -> task.log("  also: " + String.join(", ", names)));
  }

  /** The warnings for the task's result. */
  List<String> texts() {
    return within(texts, MAX_RESULT_BYTES);
  }

  /** How many warnings fail the run. */
  int fatalCount() {
    return fatal.size();
  }

  /** Throws the warnings that fail the run, if it has any. */
  void failIfFatal() {
    if (!fatal.isEmpty()) {
      String first = String.join("\n", within(fatal, MAX_FAILURE_BYTES));
      throw new TaskFailedException(
          STRICT,
          strictness == Strictness.ALL
              ? "a strict run allows no warning: " + first
              : "results may be missing or wrong: %s\nTo accept every such risk, write 'strict: false' beside 'steps'."
                  .formatted(first));
    }
  }

  /** The failure with the warnings, since a failed task has neither a result nor a status. */
  TaskFailedException addedTo(TaskFailedException failure) {
    if (texts.isEmpty() || failure.code().equals(STRICT)) {
      return failure;
    }
    String message = String.valueOf(failure.getMessage());
    return new TaskFailedException(
        failure.code(),
        message
            + "\nwarning: "
            + String.join("\nwarning: ", within(texts, MAX_FAILURE_BYTES - message.length())));
  }

  private List<String> within(List<String> all, int maxBytes) {
    List<String> first = new ArrayList<>();
    int bytes = 0;
    for (String text : all) {
      bytes += Json.bytes(text).length + 1;
      if (bytes > maxBytes) {
        first.add("'mycelium task logs %s' has further warnings".formatted(task.task()));
        break;
      }
      first.add(text);
    }
    return first;
  }
}
