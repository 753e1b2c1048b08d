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
import java.util.function.Function;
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
      sum=$({ echo "$MYCELIUM_INPUT_SALT$MYCELIUM_INPUT_NAME$MYCELIUM_INPUT_CELL"; find . -type f | LC_ALL=C sort | xargs -r grep -H .; } | sha256sum)
      digit() { echo $((0x$(echo "$sum" | cut -c"$1") % 3)); }
      for n in $(seq 0 "$(digit 1)"); do digit $((n + 2)) >"$MYCELIUM_OUTPUTS/o$n"; done
      printf %.64s "$sum"
      """;

  private static final int STEPS = 5;

  final Map<String, String> inputs = new TreeMap<>();

  private final RandomGenerator random;
  private final List<Step> steps = new ArrayList<>();

  /** The column {@code cell} of each row. Row N has the file N. */
  private final List<String> cells = new ArrayList<>(List.of("007", "a b"));

  /** The step that the next run repeats; empty for none. */
  private String rerun = "";

  /** How a step makes its items. */
  private enum Each {
    NONE,
    FILES,
    ROWS,
    ITEMS,
    JOIN,
    GATHER
  }

  /**
   * A step.
   *
   * @param from the sources of its items
   * @param names steps with the same value have items of the same names
   */
  private record Step(
      String name, Each each, List<String> from, int names, List<String> files, String salt) {}

  /** The arguments of an item, joined as the program does, and its files. */
  private record Item(String arguments, Map<String, String> files) {}

  RandomPipeline(long seed) {
    random = new SplittableRandom(seed);
    IntStream.range(0, 3).forEach(n -> inputs.put("in/f" + n, "0\n"));
    writeSheet();
    IntStream.range(0, STEPS).forEach(index -> steps.add(step(index)));
  }

  private void writeSheet() {
    inputs.put(
        "in/sheet.csv",
        IntStream.range(0, cells.size())
            .mapToObj(n -> "r%d,f%d,%s\n".formatted(n, n, cells.get(n)))
            .collect(Collectors.joining("", "name,file,cell\n", "")));
  }

  private Step step(int index) {
    List<Step> before = steps.subList(0, index);
    List<String> earlier =
        Stream.concat(Stream.of("input"), before.stream().map(Step::name)).toList();
    List<String> files = earlier.stream().filter(_ -> random.nextInt(3) == 0).toList();
    int source = random.nextInt(earlier.size());
    Step from = source == 0 ? null : before.get(source - 1);
    if (from == null || from.each() == Each.NONE || random.nextInt(4) == 0) {
      Each other = from == null ? Each.ROWS : Each.NONE;
      Each each = oneOf(List.of(Each.NONE, Each.FILES, other, other));
      return new Step("s" + index, each, List.of(earlier.get(source)), index, files, salt());
    }
    Each each = oneOf(List.of(Each.ITEMS, Each.JOIN, Each.JOIN, Each.GATHER));
    Step partner = oneOf(before.stream().filter(step -> step.names() == from.names()).toList());
    int names = each == Each.GATHER ? index : from.names();
    return new Step("s" + index, each, List.of(from.name(), partner.name()), names, files, salt());
  }

  private <T> T oneOf(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  private String salt() {
    return "x" + random.nextInt(1_000_000);
  }

  /** Changes an input, a row, an argument or the sources of the last step; or repeats a step. */
  void edit() {
    int index = random.nextInt(STEPS);
    Step old = steps.get(index);
    rerun = "";
    switch (random.nextInt(7)) {
      case 0 -> inputs.put("in/f" + random.nextInt(4), random.nextInt(3) + "\n");
      case 1 -> cells.set(random.nextInt(cells.size()), salt());
      case 2 -> cells.addAll(cells.size() < 3 ? List.of("1.10") : List.of());
      case 3 ->
          steps.set(
              index,
              new Step(old.name(), old.each(), old.from(), old.names(), old.files(), salt()));
      case 4 -> steps.set(STEPS - 1, step(STEPS - 1));
      default -> rerun = old.name();
    }
    writeSheet();
  }

  /** The further options of the next run, each after a space. */
  String options() {
    return rerun.isEmpty() ? "" : " --rerun " + rerun;
  }

  String yaml() {
    StringBuilder text = new StringBuilder("strict: false\nsteps:\n");
    for (Step step : steps.reversed()) {
      String from = step.from().getFirst();
      text.append(
          "  %s: {run: mix/main, with: {salt: %s}, files: [%s]%s}\n"
              .formatted(
                  step.name(),
                  step.salt(),
                  String.join(", ", step.files().stream().map(name -> name + ": " + name).toList()),
                  switch (step.each()) {
                    case NONE -> "";
                    case FILES -> ", each: " + from;
                    case ROWS -> ", each: {rows: input/in/sheet.csv, name: name, files: file}";
                    case ITEMS -> ", each: %s/*/".formatted(from);
                    case JOIN ->
                        ", each: [%s/*/, joined: %s/*/]".formatted(from, step.from().getLast());
                    case GATHER -> ", each: {gather: %s}".formatted(from);
                  }));
    }
    return text
        + "outputs: "
        + steps.stream().map(step -> step.name() + ": " + step.name()).toList();
  }

  /** The same with a random step that waits for a node with this label. */
  String yamlWithGate(String label) {
    String start = "  %s: {".formatted(oneOf(steps).name());
    return yaml().replace(start, start + "options: {where: '%s'}, ".formatted(label));
  }

  /** The outputs of a run; adds the digest of each task that it starts to {@code ran}. */
  Map<String, String> evaluate(List<String> ran) {
    Map<String, Map<String, Map<String, String>>> done =
        new HashMap<>(Map.of("input", Map.of("", inputs)));
    Map<String, String> outputs = new TreeMap<>();
    for (Step step : steps) {
      Map<String, String> shared = new TreeMap<>();
      step.files()
          .forEach(name -> shared.putAll(flat(name + "/", done.getOrDefault(name, Map.of()))));
      Map<String, Map<String, String>> results = new TreeMap<>();
      Set<String> sums = new HashSet<>();
      items(step, done)
          .forEach(
              (name, item) -> {
                Map<String, String> all = new TreeMap<>(shared);
                all.putAll(item.files());
                String sum = sum(step.salt() + item.arguments(), all);
                sums.add(sum);
                results.put(name, outputs(sum));
              });
      sums.removeIf(sum -> ran.contains(sum) && !step.name().equals(rerun));
      ran.addAll(sums);
      done.put(step.name(), results);
      outputs.putAll(flat(step.name() + "/", results));
    }
    return outputs;
  }

  private Map<String, Item> items(Step step, Map<String, Map<String, Map<String, String>>> done) {
    Map<String, Map<String, String>> source = done.getOrDefault(step.from().getFirst(), Map.of());
    Map<String, Item> items = new TreeMap<>();
    Function<String, Map<String, String>> filesOf =
        name -> items.computeIfAbsent(name, _ -> new Item("", new TreeMap<>())).files();
    switch (step.each()) {
      case NONE -> items.put("", new Item("", Map.of()));
      case ROWS -> {
        for (int n = 0; n < cells.size(); n++) {
          Map<String, String> file = Map.of("f" + n, inputs.getOrDefault("in/f" + n, ""));
          items.put("r" + n, new Item("r" + n + cells.get(n), file));
        }
      }
      case FILES ->
          flat("", source)
              .forEach(
                  (name, content) ->
                      filesOf.apply(name).put(name.substring(name.lastIndexOf('/') + 1), content));
      case GATHER ->
          flat("", source)
              .forEach(
                  (name, content) ->
                      filesOf.apply(name.split("/", 2)[0]).put(name.split("/", 2)[1], content));
      case ITEMS, JOIN -> source.forEach((name, own) -> filesOf.apply(name).putAll(own));
    }
    if (step.each() == Each.JOIN) {
      done.getOrDefault(step.from().getLast(), Map.of())
          .forEach((name, own) -> filesOf.apply(name).putAll(flat("joined/", Map.of("", own))));
    }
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

  private static String sum(String arguments, Map<String, String> files) {
    StringBuilder listing = new StringBuilder(arguments + "\n");
    files.forEach(
        (name, content) ->
            content.lines().forEach(line -> listing.append("./" + name + ":" + line + "\n")));
    return Digest.of(listing.toString().getBytes(UTF_8)).hex();
  }

  private static Map<String, String> outputs(String sum) {
    IntUnaryOperator digit = at -> Character.digit(sum.charAt(at), 16) % 3;
    return IntStream.rangeClosed(0, digit.applyAsInt(0))
        .boxed()
        .collect(Collectors.toMap(n -> "o" + n, n -> digit.applyAsInt(n + 1) + "\n"));
  }
}
