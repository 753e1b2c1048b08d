package io.mycelium.distribution.bundle;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;

/** Reads the fields of a task's input. A value that is not JSON does not hide the other fields. */
final class InputFields {
  private InputFields() {}

  /**
   * The fields in their order, also repeated ones, each with a string's text or another value's
   * JSON. There are none unless the input is an object in UTF-8.
   */
  static List<Map.Entry<String, String>> of(byte[] input) {
    String decoded = new String(input, UTF_8);
    String text = decoded.strip();
    boolean isObject =
        text.startsWith("{") && text.endsWith("}") && Arrays.equals(decoded.getBytes(UTF_8), input);
    try {
      return isObject ? fields(text) : List.of();
    } catch (IllegalArgumentException notAnObject) {
      return List.of();
    }
  }

  private static List<Map.Entry<String, String>> fields(String object) {
    List<Map.Entry<String, String>> fields = new ArrayList<>();
    int start = 1;
    while (start < object.length()) {
      int colon = next(object, start, ':');
      int end = next(object, Math.min(colon + 1, object.length() - 1), ',');
      if (end <= colon) {
        return List.of();
      }
      String written = object.substring(colon + 1, end).strip();
      String value =
          WrittenJson.compact(written)
              .map(json -> WrittenJson.isString(json) ? WrittenJson.unquoted(json) : json)
              .orElse(written);
      fields.add(Map.entry(WrittenJson.unquoted(object.substring(start, colon)), value));
      start = end + 1;
    }
    return fields;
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
