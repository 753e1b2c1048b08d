package io.mycelium.runtime.version;

import io.mycelium.api.ComponentId;
import io.mycelium.api.Version;
import io.mycelium.api.VersionRange;
import java.util.List;

/** Finds the components that need a component, by its name or for a service that it offers. */
public final class Dependents {
  private Dependents() {}

  /**
   * A human-readable line for each need that a version of the component meets, among the newest
   * usable versions of all other components.
   *
   * @param to the component's intended version; a line says so if that does not meet its need
   */
  public static List<String> of(
      ComponentVersionRegistry registry, ComponentId component, Version to) {
    List<PublishedVersion> own = registry.versions(component);
    return registry.components().stream()
        .filter(other -> !other.equals(component))
        .flatMap(other -> registry.newest(other, VersionRange.ANY).stream())
        .flatMap(user -> Need.asked(user.component(), VersionRange.ANY).of(user).stream())
        .filter(need -> own.stream().anyMatch(need::isMetBy))
        .map(
            need ->
                need.by()
                    + " needs "
                    + need.what()
                    + (own.stream().anyMatch(is -> is.version().equals(to) && need.isMetBy(is))
                        ? ""
                        : ", which %s is not".formatted(to)))
        .toList();
  }
}
