package io.mycelium.pipelines;

import io.mycelium.api.FileLists.Entry;
import io.mycelium.api.json.Json;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Runs pipelines on a {@link FakeSteps}. */
final class Runs {
  private Runs() {}

  /** A fleet whose run has input files with these names. */
  static FakeSteps fleet(long seed, String... inputs) {
    FakeSteps fleet = new FakeSteps(seed);
    fleet.inputs = Stream.of(inputs).map(name -> FakeSteps.file(name, name)).toList();
    return fleet;
  }

  static Runner run(String text, FakeSteps fleet) {
    return run(text, Map.of(), fleet);
  }

  /** Also gathers the outputs, unless the options have {@code dry-run}. */
  static Runner run(String text, Map<String, Object> options, FakeSteps fleet) {
    Map<String, Object> input = new HashMap<>(options);
    input.put("strict-text", text);
    boolean dryRun = options.containsKey("dry-run");
    Runner runner =
        new Runner(Request.read(Json.bytes(input)), new Fleet(fleet, fleet), dryRun, _ -> "");
    runner.run();
    if (!dryRun) {
      var _ = runner.outputs();
    }
    return runner;
  }

  /** The tasks of a step that the fleet has got, each as {@code ITEM[FILE, FILE]}. */
  static String tasks(FakeSteps fleet, String step) {
    return fleet.submitted.stream()
        .filter(item -> item.name().startsWith(step + ":"))
        .map(item -> item.name().substring(step.length() + 1) + names(item.files()))
        .sorted()
        .collect(Collectors.joining(" "));
  }

  static List<String> names(List<Entry> files) {
    return files.stream().map(Entry::name).sorted().toList();
  }
}
