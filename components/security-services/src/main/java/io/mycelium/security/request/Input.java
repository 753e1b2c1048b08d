package io.mycelium.security.request;

import io.mycelium.api.json.Json;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The fields of a JSON object, checked as they are read. */
public record Input(Map<?, ? extends @Nullable Object> fields) {

  /** Parses an object. */
  public static Input of(byte[] json) {
    return new Input(Json.object(json));
  }

  /** Refuses other fields than these, so that a misspelt filter is not ignored. */
  public Input only(String... names) {
    List<String> known = List.of(names);
    for (Object field : fields.keySet()) {
      if (!known.contains(String.valueOf(field))) {
        throw new IllegalArgumentException("field '%s' is none of %s".formatted(field, known));
      }
    }
    return this;
  }

  /** A text that must be there. */
  public String text(String name) {
    if (fields.get(name) instanceof String text) {
      return text;
    }
    throw new IllegalArgumentException("field '%s' must be given as a text".formatted(name));
  }

  /** A text or its default. */
  public String text(String name, String otherwise) {
    return fields.containsKey(name) ? text(name) : otherwise;
  }

  /** A number from 1 to {@code max}, or its default. */
  public long number(String name, long otherwise, long max) {
    Object value = fields.containsKey(name) ? fields.get(name) : otherwise;
    if (value instanceof Long number && number >= 1 && number <= max) {
      return number;
    }
    throw new IllegalArgumentException(
        "field '%s' must be a whole number from 1 to %d, it is %s".formatted(name, max, value));
  }

  /** The items of an array; none if the field is absent. */
  public List<?> list(String name) {
    if (fields.get(name) instanceof List<?> items) {
      return items;
    }
    if (fields.containsKey(name)) {
      throw new IllegalArgumentException("field '%s' must be an array".formatted(name));
    }
    return List.of();
  }

  /** Whether a field is true. */
  public boolean flag(String name) {
    return Boolean.TRUE.equals(fields.get(name));
  }
}
