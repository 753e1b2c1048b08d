package io.mycelium.runtime.lifecycle;

import io.mycelium.api.Component;
import io.mycelium.api.Version;

/**
 * A slot's deferral of its replacement.
 *
 * @param generation the slot's generation
 * @param from its version
 * @param to the version that was to replace it at the latest request
 * @param sinceEpochMs the time of the first deferral
 * @param untilEpochMs the time before which the slot is not replaced
 * @param answers the number of deferrals so far
 */
public record Deferral(
    long generation, Version from, Version to, long sinceEpochMs, long untilEpochMs, int answers) {

  /** This deferral, extended by a later one. */
  Deferral andThen(Deferral again) {
    return new Deferral(
        generation, from, again.to, sinceEpochMs, again.untilEpochMs, answers + again.answers);
  }

  /** The time from which the slot is replaced without being asked. */
  public long endEpochMs() {
    return sinceEpochMs + Component.MAX_DEFER_TOTAL.toMillis();
  }
}
