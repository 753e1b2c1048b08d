package io.mycelium.node.apply;

import io.mycelium.fleet.api.ApiRecord;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * The entries of one kind in a fleet file, for one caller. Calls block, and throw their refusals.
 */
public interface Section<E extends ApiRecord> {
  /** The entries that the fleet has, by name. */
  Map<String, E> stored();

  /** An entry as {@link #stored} would have it. */
  E normalized(String name, E entry);

  /**
   * Checks a new or changed entry among all that there would be, which are the same in each call,
   * and returns the step that stores it.
   */
  Runnable change(String name, E entry, Map<String, E> all);

  /** Checks a removal, and returns its step. */
  Runnable removal(String name, E entry);

  /** Why an entry stays although the file lacks it; empty if it may be removed. */
  default Optional<String> reasonToKeep(E entry) {
    return Optional.empty();
  }

  /** The entry that holds for a name that has none, if there is a default. */
  default Optional<E> implied() {
    return Optional.empty();
  }

  /** The entries of those names that have one, in order. */
  static <E> Map<String, E> byName(Collection<String> names, Function<String, Optional<E>> entry) {
    Map<String, E> entries = new TreeMap<>();
    names.forEach(name -> entry.apply(name).ifPresent(found -> entries.put(name, found)));
    return entries;
  }
}
