package io.mycelium.node.setting;

import io.mycelium.api.ComponentId;
import io.mycelium.api.Version;
import io.mycelium.api.VersionRange;
import io.mycelium.distribution.bundle.Dependency;
import io.mycelium.fleet.api.Principal;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.routes.SettingsApi.SettingChangeFacts;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;

/**
 * Finds the changes of live settings that can alter the results of a release. Calls block.
 *
 * @param history the changes of the keys that begin with a text
 * @param dependencies those of the newest release in a range
 */
record ReleaseSettings(
    Function<String, List<Resource>> history, Function<Dependency, List<Dependency>> dependencies) {

  /** The changes for NAME@VERSION and all its dependencies, oldest first. */
  List<Resource> changes(String release, Principal who) {
    String[] parts = release.split("@", 2);
    if (parts.length < 2) {
      throw new IllegalArgumentException(
          "the release is '%.100s'; give NAME@VERSION".formatted(release));
    }
    Dependency own =
        new Dependency(new ComponentId(parts[0]), VersionRange.exactly(Version.parse(parts[1])));
    return closure(own).stream()
        .map(Dependency::component)
        .distinct()
        .flatMap(component -> history.apply(component.value() + ":").stream())
        .map(change -> change.as(SettingChangeFacts.class))
        .sorted(Comparator.comparingLong(SettingChangeFacts::revision))
        .map(change -> who.components().isEmpty() ? change : withoutValues(change))
        .map(change -> Resource.of(Long.toString(change.revision()), change))
        .toList();
  }

  private Set<Dependency> closure(Dependency own) {
    Set<Dependency> found = new HashSet<>();
    for (Deque<Dependency> open = new ArrayDeque<>(List.of(own)); !open.isEmpty(); ) {
      Dependency next = open.remove();
      if (found.add(next)) {
        open.addAll(dependencies.apply(next));
      }
    }
    return found;
  }

  /** A limited token may not read settings, so it learns only which key has changed, and when. */
  private static SettingChangeFacts withoutValues(SettingChangeFacts change) {
    return new SettingChangeFacts(
        change.revision(), change.time(), "", change.change(), change.key(), "", "");
  }
}
