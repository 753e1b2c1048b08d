package io.mycelium.distribution.bundle;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mycelium.api.json.Json;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A target for a fuzzer: the value of an argument, and the input of a task. A program gets what the
 * user wrote, and the fields of an input are those that {@link Json} reads.
 */
public final class ArgumentsFuzz {
  private ArgumentsFuzz() {}

  /** The signature that the fuzzer looks for. */
  public static void fuzzerTestOneInput(byte[] input) {
    var _ = InputFields.of(input);
    String text = new String(input, UTF_8);
    expect(List.of(Map.entry("k", text)), InputFields.of(inputOf("k=" + text)));
    WrittenJson.number(text)
        .ifPresent(json -> expect(Optional.of(json), WrittenJson.compact(json)));
    var _ = OperationArguments.warning("k=" + text);

    Map<String, @Nullable Object> fields;
    try {
      fields = Json.object(("{\"k\":" + text + "}").getBytes(UTF_8));
    } catch (IllegalArgumentException refused) {
      // Only a number may be beyond the range of Json and still be accepted.
      if (!String.valueOf(refused.getMessage()).contains("a number out of range")) {
        expect(Optional.empty(), WrittenJson.compact(text));
      }
      return;
    }
    if (fields.size() == 1) {
      expect(fields, Json.object(inputOf("k:=" + text)));
    }
    List<Map.Entry<String, String>> read = InputFields.of(("{\"k\":" + text + "}").getBytes(UTF_8));
    expect(List.copyOf(fields.keySet()), read.stream().map(Map.Entry::getKey).toList());
    for (Map.Entry<String, String> field : read) {
      Object value = fields.get(field.getKey());
      expect(
          value, value instanceof String ? field.getValue() : WrittenJson.parse(field.getValue()));
    }
  }

  private static byte[] inputOf(String argument) {
    return OperationArguments.input(Optional.empty(), List.of(argument));
  }

  private static void expect(@Nullable Object expected, @Nullable Object actual) {
    if (!Objects.equals(expected, actual)) {
      throw new AssertionError("expected %s, but got %s".formatted(expected, actual));
    }
  }
}
