package io.mycelium.pipelines;

import io.mycelium.api.Steps;
import io.mycelium.api.TaskFailedException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads and checks the text of a pipeline. Pure. */
final class PipelineReader {
  static final List<String> FIELDS =
      List.of("pipeline", "steps", "outputs", "strict", "keep-going");
  static final List<String> STEP_FIELDS =
      List.of(
          "run", "versions", "files", "each", "item-as", "with", "options", "parallel", "reuse");

  static final List<String> ROWS_FIELDS = List.of("rows", "name", "files", "section", "hash-rows");
  static final List<String> GATHER_FIELDS = List.of("gather", "depth");

  private static final int MAX_DEPTH = 8;
  private static final int MAX_STEPS = 100;
  private static final int MAX_PARALLEL = 1_000;
  private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9_-]{0,62}");

  private PipelineReader() {}

  /** Throws a {@link TaskFailedException} with the line and the remedy. */
  static Pipeline read(String text) {
    return read(text, List.of(), List.of());
  }

  /**
   * The same with the options of one run.
   *
   * @param set each like {@code STEP.KEY=VALUE}
   * @param rerun the steps that take no earlier work
   */
  static Pipeline read(String text, List<String> set, List<String> rerun) {
    Field root = Field.parse(text);
    Map<String, Field> fields = root.fields(FIELDS);
    Field all = required(root, fields, "steps");
    int count = all.fields().size();
    if (count == 0 || count > MAX_STEPS) {
      throw all.refusal("it has %d steps; give 1 to %d".formatted(count, MAX_STEPS));
    }
    Map<String, Pipeline.Step> steps = new LinkedHashMap<>();
    Set<String> warnings = new LinkedHashSet<>();
    Set<String> unsafe = new LinkedHashSet<>();
    StepArguments arguments = new StepArguments(warnings::add, unsafe::add);
    List<SetArgument> given = set.stream().map(SetArgument::parse).toList();
    given.forEach(each -> requireStep("--set", each.step(), all.fields().keySet()));
    rerun.forEach(name -> requireStep("--rerun", name, all.fields().keySet()));
    all.fields()
        .forEach(
            (name, field) ->
                steps.put(name, step(name, field, arguments, given, rerun.contains(name))));
    List<Source> outputs =
        fields.containsKey("outputs") ? sources(fields.get("outputs")) : lastSteps(steps.values());
    List<String> known = Stream.concat(Stream.of(Source.INPUT), steps.keySet().stream()).toList();
    Stream.concat(
            steps.values().stream().flatMap(step -> step.sources().stream()), outputs.stream())
        .filter(source -> !known.contains(source.step()))
        .findFirst()
        .ifPresent(
            source -> {
              throw source
                  .at()
                  .refusal(
                      "there is no step '%s'; %s"
                          .formatted(source.step(), Names.advice(source.step(), known)));
            });
    Map<String, Pipeline.Step> sorted = new LinkedHashMap<>();
    steps.values().forEach(step -> sort(step, steps, new ArrayList<>(), sorted));
    Field name = fields.get("pipeline");
    return new Pipeline(
        name == null ? "unnamed" : name(name.text(), name),
        List.copyOf(sorted.values()),
        outputs,
        List.copyOf(warnings),
        List.copyOf(unsafe),
        Optional.ofNullable(fields.get("strict"))
            .map(strict -> flag(strict) ? Strictness.ALL : Strictness.NONE)
            .orElse(Strictness.UNSAFE),
        fields.containsKey("keep-going") && flag(fields.get("keep-going")));
  }

  /** Refuses a step that an option of the command names, unless it exists. */
  static void requireStep(String option, String name, Collection<String> steps) {
    if (!steps.contains(name)) {
      throw new TaskFailedException(
          "invalid-pipeline",
          "%s: there is no step '%s'; %s".formatted(option, name, Names.advice(name, steps)));
    }
  }

  private static Field required(Field parent, Map<String, Field> fields, String key) {
    return Optional.ofNullable(fields.get(key))
        .orElseThrow(() -> parent.refusal("the field '%s' is missing; add it".formatted(key)));
  }

  private static String name(String name, Field at) {
    if (!NAME.matcher(name).matches()) {
      throw at.refusal("the name '%s' is not 1 to 63 letters, digits, '-' and '_'".formatted(name));
    }
    return name;
  }

  private static Pipeline.Step step(
      String name, Field at, StepArguments arguments, List<SetArgument> set, boolean rerun) {
    if (name(name, at).equals(Source.INPUT)) {
      throw at.refusal("'input' stands for the files of the run; give the step another name");
    }
    Map<String, Field> fields = at.fields(STEP_FIELDS);
    Field run = required(at, fields, "run");
    String[] parts = run.text().split("/", 2);
    if (parts.length < 2 || parts[0].isBlank() || parts[1].isBlank() || run.text().contains(" ")) {
      throw run.refusal(
          "'%s' is not like COMPONENT/OPERATION; commands belong into a published program"
              .formatted(run.text()));
    }
    Map<String, String> options = new TreeMap<>();
    inside(fields.get("options")).forEach((key, value) -> options.put(key, option(value)));
    List<String> given = arguments.of(inside(fields.get("with")));
    List<SetArgument> own = set.stream().filter(each -> each.step().equals(name)).toList();
    List<String> newKeys = SetArgument.newKeys(own, given);
    for (SetArgument argument : own) {
      given = arguments.with(given, argument);
    }
    List<ItemSource> each =
        Optional.ofNullable(fields.get("each")).map(PipelineReader::each).orElse(List.of());
    String itemAs =
        Optional.ofNullable(fields.get("item-as")).map(key -> itemAs(key, each)).orElse(null);
    return new Pipeline.Step(
        new Steps.Step(
            name,
            parts[0],
            Optional.ofNullable(fields.get("versions")).map(Field::text).orElse("*"),
            parts[1],
            given,
            options,
            Optional.ofNullable(fields.get("reuse")).map(PipelineReader::flag),
            itemAs != null || each.stream().anyMatch(ItemSource.Rows.class::isInstance),
            rerun),
        each,
        newKeys,
        itemAs,
        sources(fields.get("files")),
        Optional.ofNullable(fields.get("parallel")).map(is -> number(is, MAX_PARALLEL)).orElse(0),
        at);
  }

  private static Map<String, Field> inside(@Nullable Field field) {
    return field == null ? Map.of() : field.fields();
  }

  /** A list becomes items with commas between them, and a mapping labels like {@code KEY=VALUE}. */
  private static String option(Field value) {
    Stream<String> items =
        value.isMapping()
            ? value.fields().entrySet().stream().map(is -> is.getKey() + "=" + is.getValue().text())
            : value.items().stream().map(Field::text);
    return items.collect(Collectors.joining(","));
  }

  private static boolean flag(Field field) {
    if (!field.text().matches("(?i)true|false")) {
      throw field.refusal("'%s' is neither true nor false".formatted(field.text()));
    }
    return Boolean.parseBoolean(field.text());
  }

  private static int number(Field field, int most) {
    int number = field.text().matches("[0-9]{1,9}") ? Integer.parseInt(field.text()) : 0;
    if (number < 1 || number > most) {
      throw field.refusal("it is '%s'; give a number from 1 to %d".formatted(field.text(), most));
    }
    return number;
  }

  private static String itemAs(Field key, List<ItemSource> each) {
    if (each.isEmpty()) {
      throw key.refusal("the step has no items; give it 'each', or remove this field");
    }
    return name(key.text(), key);
  }

  private static List<ItemSource> each(Field list) {
    List<ItemSource> each = new ArrayList<>();
    list.items().forEach(entry -> addItemSources(entry, "", each));
    if (each.isEmpty()) {
      throw list.refusal("it is empty; name a source, or remove this field");
    }
    if (each.size() > 1 && each.getFirst().source().optional()) {
      throw list.refusal(
          "the first source makes the items, so it can't be optional; put another one first");
    }
    return each;
  }

  /** An entry is a text, has {@code rows} or {@code gather}, or is {@code FOLDER: ENTRY}. */
  private static void addItemSources(Field entry, String folder, List<ItemSource> each) {
    Set<String> keys = entry.isMapping() ? entry.fields().keySet() : Set.of();
    if (keys.isEmpty()) {
      each.add(new ItemSource.Matches(Source.of(entry, folder).forItems()));
    } else if (keys.contains("gather")) {
      Map<String, Field> fields = entry.fields(GATHER_FIELDS);
      each.add(
          new ItemSource.Gather(
              Source.of(required(entry, fields, "gather"), folder),
              Optional.ofNullable(fields.get("depth")).map(is -> number(is, MAX_DEPTH)).orElse(1)));
    } else if (keys.contains("rows") || keys.size() > 1) {
      Map<String, Field> fields = entry.fields(ROWS_FIELDS);
      if (!folder.isEmpty()) {
        throw entry.refusal("the files of rows take no folder; give one to the other sources");
      }
      each.add(
          new ItemSource.Rows(
              Source.of(required(entry, fields, "rows"), ""),
              SheetLayout.of(required(entry, fields, "name"), fields)));
    } else if (folder.isEmpty()) {
      entry.fields().forEach((name, inside) -> addItemSources(inside, name + "/", each));
    } else {
      throw entry.refusal("expected a source, such as STEP/*/ or {gather: STEP}");
    }
  }

  /** Each is a text, or {@code FOLDER: TEXT}. */
  private static List<Source> sources(@Nullable Field list) {
    List<Source> sources = new ArrayList<>();
    for (Field item : list == null ? List.<Field>of() : list.items()) {
      if (item.isMapping()) {
        item.fields()
            .forEach(
                (folder, inside) ->
                    inside.items().forEach(each -> sources.add(Source.of(each, folder + "/"))));
      } else {
        sources.add(Source.of(item, ""));
      }
    }
    return sources;
  }

  private static List<Source> lastSteps(Collection<Pipeline.Step> steps) {
    return steps.stream()
        .filter(step -> steps.stream().noneMatch(other -> other.needs().contains(step.name())))
        .map(step -> new Source(step.name(), Glob.ALL, "", step.at()))
        .toList();
  }

  private static void sort(
      Pipeline.Step step,
      Map<String, Pipeline.Step> all,
      List<String> readers,
      Map<String, Pipeline.Step> sorted) {
    if (sorted.containsKey(step.name())) {
      return;
    }
    readers.add(step.name());
    for (Source source : step.sources()) {
      if (readers.contains(source.step())) {
        List<String> cycle = readers.subList(readers.indexOf(source.step()), readers.size());
        throw source
            .at()
            .refusal(
                "the steps form a cycle: %s reads %s; remove one of these sources"
                    .formatted(String.join(" reads ", cycle), source.step()));
      }
      Optional.ofNullable(all.get(source.step()))
          .ifPresent(next -> sort(next, all, readers, sorted));
    }
    readers.removeLast();
    sorted.put(step.name(), step);
  }
}
