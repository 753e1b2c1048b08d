package io.mycelium.pipelines;

import io.mycelium.api.TaskFailedException;
import io.mycelium.api.json.Json;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The input of an operation.
 *
 * @param emptyFolders the folders without files among the inputs, which only the client has seen
 * @param until the last steps to run; none for all
 * @param keepGoing whether work that does not depend on a failure goes on
 */
record Request(
    Pipeline pipeline,
    Strictness strictness,
    List<String> emptyFolders,
    List<String> until,
    boolean keepGoing) {
  /**
   * Reads a pipeline, or JSON with it as {@code text} or, beside options, as {@code strict-text}.
   */
  static Request read(byte[] input) {
    Map<String, @Nullable Object> fields = fields(input);
    Pipeline pipeline =
        PipelineReader.read(
            fields.getOrDefault("strict-text", fields.get("text")) instanceof String text
                ? text
                : new String(input, StandardCharsets.UTF_8),
            texts(fields, "set"),
            texts(fields, "rerun"));
    List<String> until = texts(fields, "until").stream().distinct().toList();
    List<String> names = pipeline.steps().stream().map(Pipeline.Step::name).toList();
    until.forEach(name -> PipelineReader.requireStep("--until", name, names));
    Request request =
        new Request(
            pipeline,
            flag(fields, "strict") ? Strictness.ALL : pipeline.strictness(),
            texts(fields, "empty-folders"),
            until,
            pipeline.keepGoing() || flag(fields, "keep-going"));
    List<String> chosen = request.steps().stream().map(Pipeline.Step::name).toList();
    for (String name : texts(fields, "rerun")) {
      if (!chosen.contains(name)) {
        throw new TaskFailedException(
            "invalid-pipeline",
            "--until stops before the step '%s' of --rerun; leave one of them out".formatted(name));
      }
    }
    return request;
  }

  /** The steps that run, each after those that it reads. */
  List<Pipeline.Step> steps() {
    Set<String> needed = new HashSet<>(until);
    for (Pipeline.Step step : pipeline.steps().reversed()) {
      if (needed.contains(step.name())) {
        needed.addAll(step.needs());
      }
    }
    return pipeline.steps().stream()
        .filter(step -> until.isEmpty() || needed.contains(step.name()))
        .toList();
  }

  /** The files of the run. With {@code until}, those of these steps; of several, in folders. */
  List<Source> outputs() {
    return until.isEmpty()
        ? pipeline.outputs()
        : pipeline.steps().stream()
            .filter(step -> until.contains(step.name()))
            .map(
                step ->
                    new Source(
                        step.name(),
                        Glob.ALL,
                        until.size() > 1 ? step.name() + "/" : "",
                        step.at()))
            .toList();
  }

  private static boolean flag(Map<String, @Nullable Object> fields, String key) {
    return fields.get(key) instanceof Boolean flag && flag;
  }

  private static List<String> texts(Map<String, @Nullable Object> fields, String key) {
    return switch (fields.get(key)) {
      case null -> List.of();
      case List<?> list -> list.stream().map(String::valueOf).toList();
      case Object one -> one.toString().isEmpty() ? List.of() : List.of(one.toString());
    };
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
