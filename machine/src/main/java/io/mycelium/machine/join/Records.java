package io.mycelium.machine.join;

import com.fasterxml.jackson.core.JsonProcessingException;
import io.mycelium.fleet.api.Json;
import io.mycelium.persistence.SharedRecords;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The shared records of one kind, as JSON values. */
record Records<T>(SharedRecords store, String kind, Class<T> type) {
  /** A value, and the stored text that a change must still find. */
  record Read<T>(T value, String text) {}

  Map<String, Read<T>> all() {
    Map<String, Read<T>> all = new TreeMap<>();
    store.all(kind).forEach((name, text) -> all.put(name, parse(text)));
    return all;
  }

  Optional<Read<T>> get(String name) {
    return Optional.of(store.get(kind, name)).filter(text -> !text.isEmpty()).map(this::parse);
  }

  /** Replaces the record that was read, or null for none; false if it has changed since. */
  boolean put(String name, @Nullable Read<T> before, T value) {
    return store.swap(kind, name, before == null ? "" : before.text(), Json.write(value));
  }

  boolean delete(String name, Read<T> before) {
    return store.swap(kind, name, before.text(), "");
  }

  private Read<T> parse(String text) {
    try {
      return new Read<>(Json.MAPPER.readValue(text, type), text);
    } catch (JsonProcessingException e) {
      throw new IllegalStateException("a record of the kind '%s' is damaged".formatted(kind), e);
    }
  }
}
