package io.mycelium.pipelines;

import io.mycelium.api.FileLists;
import io.mycelium.api.FileLists.Entry;
import io.mycelium.api.Steps;
import io.mycelium.api.TaskFailedException;
import io.mycelium.sheet.Sheet;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Makes the items of a step with {@code each}. The first source names them, and the others add the
 * files and arguments that belong to each name.
 */
final class StepItems {
  /** While tasks are open, a round examines about so many incomplete items. */
  private static final int EXAMINED_EACH_ROUND = 1_000;

  private static final int MAX_SHOWN = 3;

  private final Pipeline.Step step;
  private final List<SourceItems> sources;
  private final List<String> variables;

  /** For each source, its items that an item of the step has taken. */
  private final Map<SourceItems, Set<String>> taken = new LinkedHashMap<>();

  /** The items whose files may be incomplete. */
  private final Set<String> incomplete = new LinkedHashSet<>();

  /** The items that have a name, and have not succeeded. */
  private final NavigableSet<String> unfinished = new TreeSet<>();

  /** For each source, an item that it lacks. The advice depends on whether it has any of them. */
  private final Map<SourceItems, String> lacked = new LinkedHashMap<>();

  private int named;
  private int allowance;
  private boolean isComplete;

  StepItems(Pipeline.Step step) {
    this.step = step;
    this.variables = step.variables();
    this.sources = step.each().stream().map(SourceItems::new).toList();
    sources.stream().skip(1).forEach(source -> taken.put(source, new HashSet<>()));
  }

  SourceItems first() {
    return sources.getFirst();
  }

  List<SourceItems> sources() {
    return sources;
  }

  /** Whether {@link #read} has returned all items. */
  boolean isComplete() {
    return isComplete;
  }

  /** The items that have become complete; may put some off unless the run {@code isIdle}. */
  List<Steps.Item> read(Upstream upstream, Fleet fleet, boolean isIdle) {
    List<Steps.Item> ready = new ArrayList<>();
    if (isComplete) {
      return ready;
    }
    List<String> names = first().read(upstream, fleet);
    taken.keySet().forEach(source -> source.read(upstream, fleet));
    named += names.size();
    if (named > FileLists.MAX_FILES) {
      throw step.at()
          .refusal("it has more than %d items; make larger parts".formatted(FileLists.MAX_FILES));
    }
    incomplete.addAll(names);
    unfinished.addAll(names);
    boolean hasAll = sources.stream().allMatch(SourceItems::isComplete);
    allowance += EXAMINED_EACH_ROUND + names.size();
    if (hasAll || isIdle || allowance >= incomplete.size()) {
      allowance = 0;
      for (Iterator<String> each = incomplete.iterator(); each.hasNext(); ) {
        if (join(each.next(), upstream, ready)) {
          each.remove();
        }
      }
    }
    lacked.forEach(
        (source, name) -> {
          if (!taken.getOrDefault(source, Set.of()).isEmpty() || (hasAll && source.isEmpty())) {
            throw lacks(source.source, first().source, List.of(name));
          }
        });
    if (hasAll) {
      requireCommonNames();
      requireAllTaken();
      isComplete = true;
    }
    return ready;
  }

  /** Adds the item to {@code ready} or leaves it out, unless it must wait. */
  private boolean join(String name, Upstream upstream, List<Steps.Item> ready) {
    Map<SourceItems, List<Steps.Item>> parts = new LinkedHashMap<>();
    for (SourceItems source : sources) {
      Optional<List<Steps.Item>> own = source.belongingTo(name, upstream);
      if (own.isEmpty()) {
        return false;
      }
      parts.put(source, own.get());
    }
    first().items.remove(name);
    taken.forEach(
        (source, names) ->
            parts.getOrDefault(source, List.of()).forEach(is -> names.add(is.name())));
    List<SourceItems> lacking =
        sources.stream()
            .filter(source -> parts.getOrDefault(source, List.of()).isEmpty())
            .filter(source -> !source.source.optional())
            .toList();
    if (lacking.stream().anyMatch(source -> source.source.partial())) {
      unfinished.remove(name);
    } else if (lacking.isEmpty()) {
      parts.forEach((source, items) -> requireOneRow(name, source, items));
      ready.add(new Steps.Item(name, files(name, parts), arguments(name, parts)));
    } else {
      lacked.putIfAbsent(lacking.getFirst(), name);
    }
    return true;
  }

  private static void requireOneRow(String name, SourceItems source, List<Steps.Item> items) {
    if (source.from instanceof ItemSource.Rows && items.size() > 1) {
      throw source
          .source
          .at()
          .refusal(
              "the item '%s' would get the columns of several rows: %s; join a sheet with one row for each item, or remove this source and pass the name with 'item-as: KEY'"
                  .formatted(
                      name, Names.some(items.stream().map(Steps.Item::name).toList(), MAX_SHOWN)));
    }
  }

  private static List<Entry> files(String name, Map<SourceItems, List<Steps.Item>> parts) {
    Map<String, Entry> files = new TreeMap<>();
    Map<String, SourceItems> origins = new HashMap<>();
    parts.forEach(
        (source, items) -> {
          for (Entry file : items.stream().flatMap(item -> item.files().stream()).toList()) {
            Entry before = files.put(file.name(), file);
            SourceItems other = origins.put(file.name(), source);
            if (source.equals(other)) {
              throw ungathered(source.source, name, items, file);
            }
            if (other != null && !(file.equals(before) && isOneOutput(source, other))) {
              // The files of rows take no folder.
              throw clash(source.from instanceof ItemSource.Rows ? other : source, file);
            }
          }
        });
    return List.copyOf(files.values());
  }

  /** Two sources of one step may both take a file of its item. */
  private static boolean isOneOutput(SourceItems one, SourceItems other) {
    return one.source.step().equals(other.source.step()) && !one.source.step().equals(Source.INPUT);
  }

  private static TaskFailedException clash(SourceItems items, Entry file) {
    return items.from instanceof ItemSource.Gather gather
        ? items.source.clash(file.name(), asGather(items.source, gather.depth()))
        : items.source.clash(file.name());
  }

  private static TaskFailedException ungathered(
      Source source, String name, List<Steps.Item> items, Entry file) {
    return source
        .at()
        .refusal(
            "two files of the items %s would be named '%s'; write the source as '%s'"
                .formatted(
                    Names.some(items.stream().map(Steps.Item::name).toList(), MAX_SHOWN),
                    file.name(),
                    asGather(source, Names.withFolders(name).count())));
  }

  private static String asGather(Source source, long depth) {
    return "{gather: %s%s}".formatted(source.written(), depth == 1 ? "" : ", depth: " + depth);
  }

  private Map<String, String> arguments(String name, Map<SourceItems, List<Steps.Item>> parts) {
    List<Map<String, String>> given =
        Stream.concat(
                parts.values().stream().flatMap(List::stream).map(Steps.Item::arguments),
                Stream.ofNullable(step.itemAs()).map(key -> Map.of(key, name)))
            .filter(arguments -> !arguments.isEmpty())
            .toList();
    Map<String, String> keys = new HashMap<>();
    Map<String, String> all = new HashMap<>();
    for (Map<String, String> arguments : given) {
      arguments.forEach(
          (key, value) -> {
            String variable = Sheet.variable(key);
            String other = keys.putIfAbsent(variable, key);
            if (variables.contains(variable)
                || (other != null && !(other.equals(key) && value.equals(all.get(key))))) {
              throw step.at()
                  .refusal(
                      "the item '%s' would get two values for the argument '%s'; rename its column, or the argument of 'with', 'item-as' or --set"
                          .formatted(name, key));
            }
            all.put(key, value);
          });
    }
    // The arguments of a row need less memory than a copy.
    return given.size() == 1 ? given.getFirst() : Map.copyOf(all);
  }

  /** A join that matches nothing has names of different kinds, or is meant as a cross product. */
  private void requireCommonNames() {
    taken.forEach(
        (other, names) -> {
          boolean isExtra = other.source.optional() && first().source.partial();
          if (names.isEmpty() && !other.isEmpty() && !first().isEmpty() && !isExtra) {
            throw other
                .source
                .at()
                .refusal(
                    "the items of '%s' (%s) and of '%s' (%s) have no name in common; give them equal names, as STEP/*/ does. A join is no cross product: to give every task these files, move the source, as in 'files: %3$s'"
                        .formatted(
                            first().source.text(),
                            first().examples(),
                            other.source.text(),
                            other.examples()));
          }
        });
  }

  private void requireAllTaken() {
    if (first().source.partial()) {
      return;
    }
    taken.forEach(
        (source, names) -> {
          List<String> left =
              source.items.keySet().stream().filter(name -> !names.contains(name)).toList();
          if (!left.isEmpty()) {
            throw lacks(first().source, source.source, left);
          }
        });
  }

  private static TaskFailedException lacks(Source lacking, Source other, List<String> names) {
    return lacking
        .at()
        .refusal(
            "'%s' has no item for %s, which '%s' has; give the items equal names, as STEP/*/ does, or write '%s' to leave such items out"
                .formatted(
                    lacking.text(),
                    Names.some(names, MAX_SHOWN),
                    other.text(),
                    Source.SOME + lacking.written()));
  }

  void succeeded(String item) {
    unfinished.remove(item);
  }

  /** Whether an item can still succeed that has this name, is a folder of it, or lies below it. */
  boolean mayGain(String name, Upstream upstream) {
    return Names.withFolders(name).anyMatch(unfinished::contains)
        || !unfinished.subSet(name + "/", name + "0").isEmpty()
        || first().mayGain(name, upstream);
  }

  /** Names under which all items lie that have yet to succeed; empty if they can have any name. */
  Optional<Set<String>> expected(Upstream upstream) {
    return first()
        .expected(upstream)
        .map(
            later -> {
              Set<String> all = new TreeSet<>(unfinished);
              all.addAll(later);
              return all;
            });
  }
}
