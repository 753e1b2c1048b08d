package io.mycelium.runtime.exec;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mycelium.api.json.Json;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Reads the fields of a task's input. A value that {@link Json} refuses, such as a number of over
 * 64 bits, stays the text that was written, and does not hide the other fields.
 */
final class InputFields {
  private InputFields() {}

  /** The fields in their order; none unless the input is an object in UTF-8. */
  static Map<String, @Nullable Object> of(byte[] input) {
    try {
      return Json.object(input);
    } catch (IllegalArgumentException refused) {
      String text = new String(input, UTF_8).strip();
      boolean isObject =
          text.startsWith("{")
              && text.endsWith("}")
              && Arrays.equals(new String(input, UTF_8).getBytes(UTF_8), input);
      try {
        return isObject ? oneByOne(text) : Map.of();
      } catch (IllegalArgumentException notAnObject) {
        return Map.of();
      }
    }
  }

  private static Map<String, @Nullable Object> oneByOne(String object) {
    Map<String, @Nullable Object> fields = new LinkedHashMap<>();
    int start = 1;
    while (start < object.length()) {
      int colon = next(object, start, ':');
      int end = next(object, Math.min(colon + 1, object.length() - 1), ',');
      if (end <= colon) {
        throw new IllegalArgumentException("a field has no value");
      }
      String name = field(object.substring(start, colon), "0").getKey();
      String value = object.substring(colon + 1, end).strip();
      try {
        fields.put(name, field("\"\"", value).getValue());
      } catch (IllegalArgumentException refused) {
        fields.put(name, value);
      }
      start = end + 1;
    }
    return fields;
  }

  private static Map.Entry<String, @Nullable Object> field(String name, String value) {
    return Json.object(("{" + name + ":" + value + "}").getBytes(UTF_8))
        .entrySet()
        .iterator()
        .next();
  }

  /** The next separator outside of strings and nested values, or else the closing brace. */
  private static int next(String object, int from, char separator) {
    int depth = 0;
    boolean quoted = false;
    for (int at = from; at < object.length() - 1; at++) {
      char each = object.charAt(at);
      if (quoted && each == '\\') {
        at++;
      } else if (each == '"') {
        quoted = !quoted;
      } else if (!quoted && depth == 0 && each == separator) {
        return at;
      } else if (!quoted) {
        depth += "{[".indexOf(each) >= 0 ? 1 : "}]".indexOf(each) >= 0 ? -1 : 0;
      }
    }
    return object.length() - 1;
  }
}
