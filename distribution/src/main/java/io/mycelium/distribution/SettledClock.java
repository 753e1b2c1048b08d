package io.mycelium.distribution;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;

/**
 * The clock for irreversible actions. It ignores each long forward step of the wall clock, which
 * may be a wrong time as well as a long stop, so its {@link #instant} has surely passed.
 */
public interface SettledClock extends InstantSource {
  /** The reading of the wall clock since which this much time has surely passed. */
  default Instant ago(Duration time) {
    return instant().minus(time);
  }

  /** Whether the wall clock may have been set back so lately that its return would be no step. */
  default boolean hasUnrecordedStepBack() {
    return false;
  }
}
