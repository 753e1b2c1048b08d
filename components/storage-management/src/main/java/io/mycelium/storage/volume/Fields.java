package io.mycelium.storage.volume;

import io.mycelium.api.json.Json;
import io.mycelium.storage.volume.VolumeException.Reason;
import java.util.List;
import java.util.Map;

/** Typed access to a JSON object. An absent field is empty, zero or false. */
public record Fields(Map<?, ?> values) {
  /** Parses an object. */
  public static Fields of(byte[] json) {
    return new Fields(Json.object(json));
  }

  /** Refuses all other fields. */
  public Fields only(String... known) {
    for (Object key : values.keySet()) {
      if (!List.of(known).contains(String.valueOf(key))) {
        throw new VolumeException(
            Reason.INVALID, "the field '%.40s' is none of %s".formatted(key, List.of(known)));
      }
    }
    return this;
  }

  public boolean has(String key) {
    return values.get(key) != null;
  }

  public String text(String key) {
    return values.get(key) instanceof Long number ? number.toString() : get(key, String.class, "");
  }

  public long number(String key) {
    return get(key, Long.class, 0L);
  }

  public boolean flag(String key) {
    return get(key, Boolean.class, false);
  }

  public List<String> texts(String key) {
    return values.get(key) instanceof List<?> list
        ? list.stream().map(String::valueOf).toList()
        : List.of();
  }

  public Fields object(String key) {
    return new Fields(values.get(key) instanceof Map<?, ?> map ? map : Map.of());
  }

  private <T> T get(String key, Class<T> type, T absent) {
    Object value = values.get(key);
    if (value != null && !type.isInstance(value)) {
      String expected =
          type == Long.class ? "an integer" : type == Boolean.class ? "true or false" : "text";
      throw new VolumeException(
          Reason.INVALID,
          "the field '%s' is '%.40s'; it must be %s".formatted(key, value, expected));
    }
    return value == null ? absent : type.cast(value);
  }
}
