package io.mycelium.actors.agent.slot;

import io.mycelium.actors.step.Recipe;
import io.mycelium.actors.task.body.Baseline;
import io.mycelium.api.ComponentId;
import io.mycelium.api.Configuration;
import io.mycelium.runtime.HeldConfiguration;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Applies the settings of a {@link Baseline} in one slot. Each attempt of a program has settings of
 * its own. All attempts of any other component share the current ones, also those of dependencies,
 * so they fail if those differ. Nobody keeps the values of a settings file, so every attempt fails
 * on other ones.
 *
 * @param current the settings of the components that this node has loaded
 */
record BaselineSettings(
    ComponentId component, Map<ComponentId, Configuration> current, boolean isProgram) {
  /** The values on this node; null for the current ones. */
  @Nullable Map<String, String> values(@Nullable Map<String, String> kept) {
    return kept != null && current.get(component) instanceof HeldConfiguration held
        ? held.valuesWith(Baseline.live(kept))
        : null;
  }

  /** Says, whenever it is asked, why an attempt that begins now can neither start nor succeed. */
  Supplier<Optional<String>> conflicts(@Nullable Map<String, String> kept) {
    if (kept == null) {
      return Optional::empty;
    }
    Map<ComponentId, Watched> watched = new TreeMap<>();
    Baseline.files(kept)
        .forEach(
            (each, file) -> {
              if (current.get(each) instanceof HeldConfiguration held) {
                watched.put(each, new Watched(held, held.revision(), file));
              }
            });
    return () ->
        watched.entrySet().stream()
            .flatMap(each -> conflict(each.getKey(), each.getValue(), kept).stream())
            .findFirst()
            .map(Baseline::lost);
  }

  /** A component's settings, their revision at an attempt's start, and the file's wanted digest. */
  private record Watched(HeldConfiguration held, long revision, String file) {}

  private Optional<String> conflict(ComponentId of, Watched watched, Map<String, String> kept) {
    HeldConfiguration held = watched.held();
    if (!watched.file().equals(Recipe.digest(held.valuesWith(Map.of())).hex())) {
      return Optional.of(
          "this node's mycelium.conf has other settings of %s than this work began with; give all nodes the same ones, and use 'mycelium config set --on' for those that must differ"
              .formatted(of));
    }
    return isProgram
            || (held.revision() == watched.revision()
                && held.valuesWith(Baseline.live(kept)).equals(HeldConfiguration.valuesOf(held)))
        ? Optional.empty()
        : Optional.of(
            "the live settings of %s have changed, and only a program can run with earlier ones"
                .formatted(of));
  }
}
