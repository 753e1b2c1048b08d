package io.mycelium.pipelines;

import io.mycelium.api.json.Json;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The input of an operation.
 *
 * @param strict whether a warning fails the task
 * @param emptyFolders the folders without files among the inputs, which only the client has seen
 */
record Request(Pipeline pipeline, boolean strict, List<String> emptyFolders) {
  /**
   * Reads a pipeline, or JSON with it as {@code text} or {@code strict-text}. Version 0.1.0 ignores
   * {@code strict} beside the first, and refuses it beside the second.
   */
  static Request read(byte[] input) {
    Map<String, @Nullable Object> fields = fields(input);
    Pipeline pipeline =
        PipelineReader.read(
            fields.getOrDefault("strict-text", fields.get("text")) instanceof String text
                ? text
                : new String(input, StandardCharsets.UTF_8));
    return new Request(
        pipeline,
        pipeline.strict() || (fields.get("strict") instanceof Boolean strict && strict),
        fields.get("empty-folders") instanceof List<?> names
            ? names.stream().map(String::valueOf).toList()
            : List.of());
  }

  private static Map<String, @Nullable Object> fields(byte[] input) {
    try {
      return Json.object(input);
    } catch (IllegalArgumentException _) {
      // It is YAML.
      return Map.of();
    }
  }
}
