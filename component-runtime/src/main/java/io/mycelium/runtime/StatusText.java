package io.mycelium.runtime;

import io.mycelium.api.TaskContext;
import io.mycelium.api.json.Json;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Checks the structured status of a task and renders it as JSON text; no status is empty text. */
public final class StatusText {
  private StatusText() {}

  /** Renders a status; throws {@link IllegalArgumentException} if a value or the size is wrong. */
  public static String of(Map<String, ? extends @Nullable Object> status) {
    status.forEach(StatusText::check);
    byte[] json = Json.bytes(status);
    if (json.length > TaskContext.MAX_STATUS_BYTES) {
      throw new IllegalArgumentException(
          "the status has %d bytes as JSON, the limit is %d"
              .formatted(json.length, TaskContext.MAX_STATUS_BYTES));
    }
    return status.isEmpty() ? "" : new String(json, StandardCharsets.UTF_8);
  }

  /** Checks a status that another process has rendered, and returns it unchanged. */
  public static String checked(String text) {
    Json.object(text.getBytes(StandardCharsets.UTF_8)).forEach(StatusText::check);
    return text;
  }

  private static void check(String key, @Nullable Object value) {
    boolean isAllowed =
        switch (value) {
          case String _, Boolean _ -> true;
          case Number number -> Double.isFinite(number.doubleValue());
          case List<?> list -> list.stream().allMatch(String.class::isInstance);
          case null, default -> false;
        };
    if (!isAllowed) {
      throw new IllegalArgumentException(
          "status '%s' must be a string, a finite number, a boolean or a list of strings"
              .formatted(key));
    }
  }
}
