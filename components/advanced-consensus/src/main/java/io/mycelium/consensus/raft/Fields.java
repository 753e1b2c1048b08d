package io.mycelium.consensus.raft;

import io.mycelium.api.json.Json;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The fields of a JSON object, checked as they are read. Errors do not repeat a value. */
record Fields(Map<String, @Nullable Object> values) {
  static Fields of(byte[] json) {
    return new Fields(Json.object(json));
  }

  /** Refuses other fields, so that a misspelt condition is not ignored. */
  Fields only(String... names) {
    for (String name : values.keySet()) {
      if (!List.of(names).contains(name)) {
        throw new IllegalArgumentException(
            "'%s' is unknown; the operation takes %s".formatted(name, List.of(names)));
      }
    }
    return this;
  }

  boolean has(String name) {
    return values.get(name) != null;
  }

  boolean isTrue(String name) {
    return values.get(name) instanceof Boolean flag && flag;
  }

  String text(String name) {
    return get(name, String.class, "a text");
  }

  long number(String name) {
    return get(name, Long.class, "a whole number");
  }

  Fields object(String name) {
    return of(Json.bytes(get(name, Map.class, "an object")));
  }

  private <T> T get(String name, Class<T> type, String expected) {
    Object value = values.get(name);
    if (value == null || !type.isInstance(value)) {
      throw new IllegalArgumentException(
          "'%s' %s; give %s"
              .formatted(name, value == null ? "is missing" : "has the wrong type", expected));
    }
    return type.cast(value);
  }
}
