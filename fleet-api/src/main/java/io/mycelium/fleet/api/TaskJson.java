package io.mycelium.fleet.api;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.api.TaskId;
import java.io.IOException;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** A task in JSON; the input is any bytes in base64 or a plain JSON value. */
public final class TaskJson {
  private static final Set<String> FIELDS =
      Set.of(
          "id",
          "kind",
          "component",
          "versions",
          "operation",
          "input",
          "input-json",
          "node",
          "options");

  private TaskJson() {}

  /** Writes a task. */
  public static String write(TaskSubmission task) {
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("id", task.id().value());
    fields.put("kind", task.kind());
    fields.put("component", task.component());
    fields.put("versions", task.versions());
    fields.put("operation", task.operation());
    fields.put("input", task.input());
    fields.put("options", task.options());
    return Json.write(fields);
  }

  /** Reads a task; refuses what is missing, unknown or of another type. */
  public static TaskSubmission read(byte[] body) {
    JsonNode node = Json.readObject(body, "the task");
    node.fieldNames()
        .forEachRemaining(
            name -> {
              if (!FIELDS.contains(name)) {
                throw invalid("the task has the unknown field '%s'".formatted(name));
              }
            });
    try {
      return new TaskSubmission(
          new TaskId(text(node, "id", "")),
          text(node, "kind", "run-component"),
          text(node, "component", ""),
          text(node, "versions", "*"),
          text(node, "operation", ""),
          input(node),
          options(node));
    } catch (IllegalArgumentException e) {
      throw invalid(String.valueOf(e.getMessage()));
    }
  }

  private static String text(JsonNode node, String field, String otherwise) {
    JsonNode value = node.get(field);
    if (value == null || value.isNull()) {
      return otherwise;
    }
    if (!value.isTextual()) {
      throw invalid("field '%s' of the task is not text: %s".formatted(field, value));
    }
    return value.textValue();
  }

  private static byte[] input(JsonNode node) {
    JsonNode value = node.get("input");
    if (node.hasNonNull("input-json")) {
      if (node.hasNonNull("input")) {
        throw invalid("the task has both 'input' and 'input-json'; give one of them");
      }
      return Json.write(node.get("input-json")).getBytes(UTF_8);
    }
    if (value == null || value.isNull()) {
      return new byte[0];
    }
    try {
      byte[] bytes = value.binaryValue();
      if (bytes != null) {
        return bytes;
      }
    } catch (IOException e) {
      throw invalid(
          "field 'input' of the task is not base64 (plain JSON goes into 'input-json'): "
              + e.getMessage());
    }
    throw invalid(
        "field 'input' of the task is not base64 text; plain JSON goes into 'input-json'");
  }

  private static Map<String, String> options(JsonNode node) {
    JsonNode value = node.path("options");
    Map<String, String> options = new HashMap<>();
    value.properties().forEach(option -> options.put(option.getKey(), option(option.getValue())));
    String on = text(node, "node", "");
    if (!on.isEmpty() && !options.computeIfAbsent("node", _ -> on).equals(on)) {
      throw invalid("the field 'node' and the option 'node' name different nodes; give one");
    }
    return options;
  }

  /** An array is a list option, which the command line writes with commas. */
  public static String option(JsonNode value) {
    return value.isArray()
        ? value.valueStream().map(JsonNode::asText).collect(Collectors.joining(","))
        : value.asText();
  }

  private static ApiException invalid(String message) {
    return new ApiException(ApiError.INVALID, message);
  }
}
