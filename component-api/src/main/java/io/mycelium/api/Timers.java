package io.mycelium.api;

import java.time.Duration;

/**
 * Runs delayed and periodic actions, each on a virtual thread of the slot. All timers end at
 * unload. An exception from an action goes to the component's log and does not stop the timer.
 */
public interface Timers {
  /** The shortest interval and delay. */
  Duration MIN_INTERVAL = Duration.ofMillis(1);

  /** The most timers of one slot at a time. */
  int MAX_TIMERS = 1024;

  /** Runs the action periodically, starting after one interval. Runs never overlap. */
  Registration every(Duration interval, Runnable action);

  /** Runs the action once; closing the registration before that prevents it. */
  Registration after(Duration delay, Runnable action);
}
