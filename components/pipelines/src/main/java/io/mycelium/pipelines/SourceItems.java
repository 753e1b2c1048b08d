package io.mycelium.pipelines;

import io.mycelium.api.FileLists.Entry;
import io.mycelium.api.Steps;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The items that one entry of {@code each} has made so far.
 *
 * <p>INVARIANT: unless its glob begins with a folder, the name of an item is that of the earlier
 * step's item, lies below it, or is a folder of it. That tells which items can still come.
 */
final class SourceItems {
  private static final int MAX_EXAMPLES = 3;

  final ItemSource from;
  final Source source;
  final NavigableMap<String, Steps.Item> items = new TreeMap<>();

  /** The sheet once it is read; empty for other sources. */
  SheetItems sheet = new SheetItems(List.of(), Set.of());

  private final List<String> examples = new ArrayList<>();
  private int batchesRead;
  private int count;
  private boolean isComplete;

  SourceItems(ItemSource from) {
    this.from = from;
    this.source = from.source();
  }

  boolean isComplete() {
    return isComplete;
  }

  /** Whether it has made no item so far. */
  boolean isEmpty() {
    return count == 0;
  }

  /** The names of its first items. */
  String examples() {
    return String.join(", ", examples) + (count > examples.size() ? ", ..." : "");
  }

  /** Takes the outputs that have arrived, and returns the names of the new items. */
  List<String> read(Upstream upstream, Fleet fleet) {
    List<String> added = new ArrayList<>();
    if (isComplete) {
      return added;
    }
    boolean isWhole = upstream.isWhole(source.step());
    // Silent tasks are items only if the step turns out not to be empty.
    if (!isWhole && upstream.isSilent(source.step()) && !source.namesStdout()) {
      return added;
    }
    List<Source.Batch> batches = upstream.passedOn(source.step());
    List<Source.Batch> unread = batches.subList(batchesRead, batches.size());
    switch (from) {
      case ItemSource.Matches _ ->
          unread.forEach(batch -> source.items(batch).forEach(item -> add(item, added)));
      case ItemSource.Gather gather -> unread.forEach(batch -> gather(gather, batch, added));
      case ItemSource.Rows rows -> {
        if (isWhole) {
          sheet = SheetItems.read(rows, batches, fleet);
          sheet.items().forEach(item -> add(item, added));
        }
      }
    }
    batchesRead = batches.size();
    count += added.size();
    added.stream().limit(MAX_EXAMPLES - examples.size()).forEach(examples::add);
    if (isWhole && count == 0 && !(from instanceof ItemSource.Rows)) {
      source.requireMayBeEmpty(batches, Source.SOME);
    }
    isComplete = isWhole;
    return added;
  }

  private void add(Steps.Item item, List<String> added) {
    items.put(item.name(), item);
    added.add(item.name());
  }

  private void gather(ItemSource.Gather gather, Source.Batch batch, List<String> added) {
    for (Entry file : batch.all()) {
      if (source.match(batch, file).isEmpty() || isLog(batch, file)) {
        continue;
      }
      String name = batch.nameOf(file).substring(source.glob().base().length());
      String item = gather.itemOf(name);
      if (item.equals(name)) {
        throw source
            .at()
            .refusal(
                "'%s' lies in fewer than %d folders, so it belongs to no item; leave it out with a glob"
                    .formatted(name, gather.depth()));
      }
      if (!items.containsKey(item)) {
        add(new Steps.Item(item, new ArrayList<>()), added);
      }
      Objects.requireNonNull(items.get(item))
          .files()
          .add(file.named(source.folder() + name.substring(item.length() + 1)));
    }
  }

  /** The standard output of a step's only task belongs to none of the folders that it wrote. */
  private boolean isLog(Source.Batch batch, Entry file) {
    return batch.item().isEmpty() && !source.step().equals(Source.INPUT) && batch.isImplied(file);
  }

  /**
   * The items that belong to a name: the one with that name or that of a folder of it, or else
   * those below it. Empty while they are not all known.
   */
  Optional<List<Steps.Item>> belongingTo(String name, Upstream upstream) {
    Optional<List<Steps.Item>> one =
        Names.withFolders(name)
            .filter(items::containsKey)
            .findFirst()
            .map(items::get)
            .map(List::of);
    if (one.isPresent() && !(from instanceof ItemSource.Gather)) {
      return one;
    }
    return mayGain(name, upstream)
        ? Optional.empty()
        : one.or(() -> Optional.of(below(name).values().stream().toList()));
  }

  private Map<String, Steps.Item> below(String name) {
    // The character after the slash is the zero.
    return items.subMap(name + "/", name + "0");
  }

  /** Whether files can still come for this name, for a folder of it, or below it. */
  boolean mayGain(String name, Upstream upstream) {
    return !isComplete
        && (!keepsNames()
            || batchesRead == 0
            || upstream.step(source.step()).mayGain(itemOf(name), upstream));
  }

  /** Names under which all further items will lie; empty if they can have any name. */
  Optional<Set<String>> expected(Upstream upstream) {
    if (isComplete) {
      return Optional.of(Set.of());
    }
    return !keepsNames()
        ? Optional.empty()
        : upstream
            .step(source.step())
            .expected(upstream)
            .map(names -> names.stream().map(this::itemOf).collect(Collectors.toSet()));
  }

  /** Whether each {@linkplain #expected expected} name stands for one item. */
  boolean expectsOneEach(Upstream upstream) {
    return isComplete
        || (from instanceof ItemSource.Gather gather && gather.depth() == 1)
        || (from instanceof ItemSource.Matches
            && source.glob().text().equals("*/")
            && upstream.step(source.step()).expectsOneEach(upstream));
  }

  private boolean keepsNames() {
    return !(from instanceof ItemSource.Rows)
        && !source.step().equals(Source.INPUT)
        && source.glob().base().isEmpty();
  }

  private String itemOf(String name) {
    return from instanceof ItemSource.Gather gather ? gather.itemOf(name) : name;
  }
}
