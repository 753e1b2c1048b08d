package io.mycelium.pipelines;

import io.mycelium.api.ComponentContext;
import io.mycelium.api.KeyValueStore;
import io.mycelium.api.Steps;
import io.mycelium.api.json.Json;
import java.io.UncheckedIOException;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The steps of the last run of a pipeline with this name. They only explain why a step runs, so a
 * store that fails is no error.
 */
final class EarlierRun {
  /** Pipelines share this many keys, so that the store never fills up. */
  private static final int KEYS = 256;

  private static final List<String> CHANGES =
      List.of(
          "it runs another operation",
          "its release has changed",
          "its arguments have changed",
          "its settings or secrets have changed");

  private final ComponentContext context;
  private final String name;
  private final String key;
  private final Map<String, @Nullable Object> steps = new HashMap<>();
  private long version;

  EarlierRun(ComponentContext context, String name) {
    this.context = context;
    this.name = name;
    this.key = "earlier/" + Math.floorMod(name.hashCode(), KEYS);
    try {
      KeyValueStore.Entry entry = context.keyValue().get(key).orElse(null);
      version = entry == null ? 0 : entry.version();
      if (entry != null && Json.object(entry.value()).get(name) instanceof Map<?, ?> stored) {
        stored.forEach((step, fields) -> steps.put(String.valueOf(step), fields));
      }
    } catch (UncheckedIOException | IllegalStateException e) {
      context.log().warn("the run before can't be read: " + e.getMessage());
    }
  }

  /** Each field has only 16 bits, which tell nothing about the arguments. */
  private static List<String> fields(StepRun run) {
    Steps.Step work = run.step.work();
    return Stream.of(
            work.component() + "/" + work.operation(),
            run.resolved.content(),
            work.arguments().stream().sorted().toList().toString(),
            run.resolved.settings())
        .map(field -> Integer.toHexString(field.hashCode() & 0xffff))
        .toList();
  }

  /** The first field of a step that differs, in words; empty if only its input files can. */
  String change(StepRun run) {
    if (!(steps.get(run.step.name()) instanceof List<?> before)) {
      return "it has not run before";
    }
    List<String> now = fields(run);
    return IntStream.range(0, Math.min(before.size(), now.size()))
        .filter(i -> !now.get(i).equals(before.get(i)))
        .mapToObj(CHANGES::get)
        .findFirst()
        .orElse("");
  }

  /** Stores the steps of this run, and keeps the earlier form of those that have not succeeded. */
  void replace(Pipeline pipeline, Collection<StepRun> runs) {
    Map<String, @Nullable Object> next = new HashMap<>();
    pipeline.steps().forEach(step -> next.put(step.name(), steps.get(step.name())));
    runs.stream()
        .filter(StepRun::hasSucceeded)
        .forEach(run -> next.put(run.step.name(), fields(run)));
    try {
      if (!next.equals(steps)) {
        var _ = context.keyValue().put(key, Json.bytes(Map.of(name, next)), version);
      }
    } catch (UncheckedIOException | IllegalStateException e) {
      context.log().warn("this run can't be stored for the next: " + e.getMessage());
    }
  }
}
