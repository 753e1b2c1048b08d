package io.mycelium.services.network;

import io.mycelium.api.json.Json;
import java.time.Duration;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The fields of a task's input, checked as they are read. */
record Input(Map<String, @Nullable Object> fields) {
  static Input of(byte[] bytes) {
    return new Input(Json.object(bytes));
  }

  String text(String name) {
    if (fields.get(name) instanceof String text && !text.isBlank()) {
      return text;
    }
    throw new IllegalArgumentException(
        "field '%s' must be a text, it is %s".formatted(name, fields.get(name)));
  }

  String text(String name, String orElse) {
    return fields.containsKey(name) ? text(name) : orElse;
  }

  /** A field of any type as text; empty if it is absent. */
  String printed(String name) {
    return Objects.toString(fields.get(name), "");
  }

  /** A time like PT10M, of at most 14 days. */
  Duration duration(String name, String orElse) {
    String text = text(name, orElse);
    String invalid = "field '%s' must be a time like PT10M, up to P14D, it is %s";
    try {
      Duration time = Duration.parse(text);
      if (time.isNegative() || time.compareTo(Duration.ofDays(14)) > 0) {
        throw new IllegalArgumentException(invalid.formatted(name, text));
      }
      return time;
    } catch (DateTimeParseException e) {
      throw new IllegalArgumentException(invalid.formatted(name, text), e);
    }
  }

  /** The objects in an array; none if the field is absent. */
  List<Input> objects(String name) {
    return fields.get(name) instanceof List<?> items
        ? items.stream().map(item -> of(Json.bytes(item))).toList()
        : List.of();
  }

  /** Refuses a field of another name, which a default would otherwise hide. */
  void requireOnly(List<String> known) {
    for (String name : fields.keySet()) {
      if (!known.contains(name)) {
        throw new IllegalArgumentException(
            "field '%s' is unknown; known are %s".formatted(name, known));
      }
    }
  }

  long number(String name, long orElse, long max) {
    Object value = fields.getOrDefault(name, orElse);
    if (value instanceof Long number && number >= 1 && number <= max) {
      return number;
    }
    throw new IllegalArgumentException(
        "field '%s' must be a whole number from 1 to %d, it is %s".formatted(name, max, value));
  }

  Map<String, @Nullable Object> object(String name) {
    if (fields.get(name) instanceof Map<?, ?>) {
      return Json.object(Json.bytes(fields.get(name)));
    }
    throw new IllegalArgumentException(
        "field '%s' must be an object, it is %s".formatted(name, fields.get(name)));
  }
}
