package io.mycelium.actors.task;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mycelium.api.json.Json;
import java.util.List;

/** A task warns with a list of texts in the field {@code warnings} of its JSON result or status. */
public final class TaskWarnings {
  private static final String FIELD = "warnings";

  private TaskWarnings() {}

  /** The warnings of the result, or before there is one, of the status. */
  public static List<String> of(TaskReply.Description task) {
    byte[] json = task.result() == null ? task.status().getBytes(UTF_8) : task.result();
    if (json.length == 0 || json[0] != '{' || !new String(json, UTF_8).contains(FIELD)) {
      return List.of();
    }
    try {
      return Json.object(json).get(FIELD) instanceof List<?> all
          ? all.stream().filter(String.class::isInstance).map(String::valueOf).toList()
          : List.of();
    } catch (IllegalArgumentException _) {
      // A result need not be JSON.
      return List.of();
    }
  }
}
