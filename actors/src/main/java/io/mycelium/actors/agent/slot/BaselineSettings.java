package io.mycelium.actors.agent.slot;

import io.mycelium.actors.task.body.Baseline;
import io.mycelium.api.ComponentId;
import io.mycelium.api.Configuration;
import io.mycelium.runtime.HeldConfiguration;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Applies the settings of a {@link Baseline} in one slot. Each attempt of a program has settings of
 * its own. All attempts of any other component share the current ones, so they fail if those
 * differ.
 */
record BaselineSettings(ComponentId component, @Nullable Configuration current, boolean isProgram) {
  /** The values on this node; null for the current ones. */
  @Nullable Map<String, String> values(@Nullable Map<String, String> live) {
    return live != null && current instanceof HeldConfiguration held ? held.valuesWith(live) : null;
  }

  /** Why an attempt with these live settings can neither start nor succeed now. */
  Optional<String> conflict(@Nullable Map<String, String> live) {
    Map<String, String> wanted = isProgram ? null : values(live);
    return wanted == null || current == null || wanted.equals(HeldConfiguration.valuesOf(current))
        ? Optional.empty()
        : Optional.of(
            Baseline.lost(
                "the live settings of %s have changed, and only a program can run with earlier ones"
                    .formatted(component)));
  }
}
