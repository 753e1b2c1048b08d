package io.mycelium.actors.agent.slot;

import io.mycelium.actors.step.Recipe;
import io.mycelium.actors.task.body.Baseline;
import io.mycelium.api.ComponentId;
import io.mycelium.api.Configuration;
import io.mycelium.runtime.HeldConfiguration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Applies the settings of a {@link Baseline} in one slot. Each attempt of a program has settings of
 * its own. All attempts of any other component share the current ones, so they fail if those
 * differ. Nobody keeps the values of a settings file, so a task with a key fails on other ones.
 */
record BaselineSettings(ComponentId component, @Nullable Configuration current, boolean isProgram) {
  /** The values on this node; null for the current ones. */
  @Nullable Map<String, String> values(@Nullable Map<String, String> kept) {
    if (kept == null || !(current instanceof HeldConfiguration held)) {
      return null;
    }
    Map<String, String> live = new HashMap<>(kept);
    live.remove(Baseline.FILE);
    return held.valuesWith(live);
  }

  /** Why an attempt with these settings can neither start nor succeed now. */
  Optional<String> conflict(@Nullable Map<String, String> kept) {
    if (kept != null && hasOtherFile(kept.get(Baseline.FILE))) {
      return Optional.of(
          Baseline.lost(
              "this node's mycelium.conf has other settings of %s than this work began with; give all nodes the same ones, and use 'mycelium config set --on' for those that must differ"
                  .formatted(component)));
    }
    Map<String, String> wanted = isProgram ? null : values(kept);
    return wanted == null || current == null || wanted.equals(HeldConfiguration.valuesOf(current))
        ? Optional.empty()
        : Optional.of(
            Baseline.lost(
                "the live settings of %s have changed, and only a program can run with earlier ones"
                    .formatted(component)));
  }

  private boolean hasOtherFile(@Nullable String digest) {
    return digest != null
        && current instanceof HeldConfiguration held
        && !digest.equals(Recipe.digest(held.valuesWith(Map.of())).hex());
  }
}
