package io.mycelium.testbed.job;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mycelium.distribution.Digest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.IntUnaryOperator;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A seeded pipeline with its inputs, and a sequential evaluator that knows what has run before. */
final class RandomPipeline {
  /**
   * Prints a digest of its argument and inputs, and writes one to three files with few possible
   * contents, so that changed work often has unchanged outputs.
   */
  static final String PROGRAM =
      """
      cd "$MYCELIUM_INPUTS"
      sum=$({ echo "$MYCELIUM_INPUT_SALT"; find . -type f | LC_ALL=C sort | xargs -r grep -H .; } | sha256sum)
      digit() { echo $((0x$(echo "$sum" | cut -c"$1") % 3)); }
      for n in $(seq 0 "$(digit 1)"); do digit $((n + 2)) >"$MYCELIUM_OUTPUTS/o$n"; done
      printf %.64s "$sum"
      """;

  private static final int STEPS = 5;

  final Map<String, String> inputs = new TreeMap<>();

  /** The digests of the work that has run. */
  final Set<String> ran = new HashSet<>();

  private final RandomGenerator random;
  private final List<Step> steps = new ArrayList<>();

  private record Step(String name, String each, boolean ofItems, List<String> files, String salt) {}

  RandomPipeline(long seed) {
    random = new SplittableRandom(seed);
    IntStream.range(0, 3).forEach(n -> inputs.put("in/f" + n, "0\n"));
    IntStream.range(0, STEPS).forEach(index -> steps.add(step(index)));
  }

  private Step step(int index) {
    List<String> earlier =
        Stream.concat(Stream.of("input"), steps.stream().limit(index).map(Step::name)).toList();
    int source = random.nextInt(earlier.size());
    String each = random.nextInt(3) == 0 ? "" : earlier.get(source);
    boolean ofItems = source > 0 && !steps.get(source - 1).each().isEmpty();
    List<String> files = earlier.stream().filter(_ -> random.nextInt(3) == 0).toList();
    return new Step("s" + index, each, ofItems, files, salt());
  }

  private String salt() {
    return "x" + random.nextInt(1_000_000);
  }

  /** Changes an input, an argument, the sources of the last step, or nothing. */
  void edit() {
    int index = random.nextInt(STEPS);
    Step old = steps.get(index);
    switch (random.nextInt(5)) {
      case 0, 1 -> inputs.put("in/f" + random.nextInt(4), random.nextInt(3) + "\n");
      case 2 ->
          steps.set(index, new Step(old.name(), old.each(), old.ofItems(), old.files(), salt()));
      case 3 -> steps.set(STEPS - 1, step(STEPS - 1));
      default -> {}
    }
  }

  String yaml() {
    StringBuilder text = new StringBuilder("steps:\n");
    for (Step step : steps.reversed()) {
      text.append(
          "  %s: {run: mix/main, with: {salt: %s}, files: [%s]%s}\n"
              .formatted(
                  step.name(),
                  step.salt(),
                  String.join(", ", step.files().stream().map(name -> name + ": " + name).toList()),
                  step.each().isEmpty()
                      ? ""
                      : ", each: " + step.each() + (step.ofItems() ? "/*/" : "")));
    }
    return text
        + "outputs: "
        + steps.stream().map(step -> step.name() + ": " + step.name()).toList();
  }

  /** The outputs of a run; adds its work to {@link #ran}. */
  Map<String, String> evaluate() {
    Map<String, Map<String, Map<String, String>>> done =
        new HashMap<>(Map.of("input", Map.of("", inputs)));
    Map<String, String> outputs = new TreeMap<>();
    for (Step step : steps) {
      Map<String, String> shared = new TreeMap<>();
      step.files()
          .forEach(name -> shared.putAll(flat(name + "/", done.getOrDefault(name, Map.of()))));
      Map<String, Map<String, String>> results = new TreeMap<>();
      items(step, done.getOrDefault(step.each(), Map.of()))
          .forEach(
              (item, own) -> {
                Map<String, String> all = new TreeMap<>(shared);
                all.putAll(own);
                results.put(item, task(step.salt(), all));
              });
      done.put(step.name(), results);
      outputs.putAll(flat(step.name() + "/", results));
    }
    return outputs;
  }

  private static Map<String, Map<String, String>> items(
      Step step, Map<String, Map<String, String>> source) {
    if (step.each().isEmpty()) {
      return Map.of("", Map.of());
    }
    if (step.ofItems()) {
      return source;
    }
    Map<String, Map<String, String>> items = new TreeMap<>();
    flat("", source)
        .forEach(
            (name, content) ->
                items.put(name, Map.of(name.substring(name.lastIndexOf('/') + 1), content)));
    return items;
  }

  private static Map<String, String> flat(String folder, Map<String, Map<String, String>> items) {
    Map<String, String> files = new TreeMap<>();
    items.forEach(
        (item, own) ->
            own.forEach(
                (name, content) ->
                    files.put(folder + (item.isEmpty() ? "" : item + "/") + name, content)));
    return files;
  }

  private Map<String, String> task(String salt, Map<String, String> files) {
    StringBuilder listing = new StringBuilder(salt + "\n");
    files.forEach((name, content) -> listing.append("./" + name + ":" + content));
    String sum = Digest.of(listing.toString().getBytes(UTF_8)).hex();
    ran.add(sum);
    IntUnaryOperator digit = at -> Character.digit(sum.charAt(at), 16) % 3;
    return IntStream.rangeClosed(0, digit.applyAsInt(0))
        .boxed()
        .collect(Collectors.toMap(n -> "o" + n, n -> digit.applyAsInt(n + 1) + "\n"));
  }
}
