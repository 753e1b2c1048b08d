package io.mycelium.simulation;

import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/** The one thread of a simulation: runs actions in the order of their virtual times. */
final class VirtualTime {
  static final long MS = 1_000_000;

  private static final int MAX_STEPS_A_SECOND = 1_000_000;

  private final EventQueue queue = new EventQueue();
  private final long seed;
  private @Nullable NodeProcess current;

  VirtualTime(long seed) {
    this.seed = seed;
  }

  long nanos() {
    return queue.now();
  }

  long millis() {
    return queue.now() / MS;
  }

  /** The process whose action runs now; null for the models and the clients. */
  @Nullable NodeProcess current() {
    return current;
  }

  /**
   * A number below the bound that depends only on the seed, the time and the purpose. A shared
   * generator would change every later choice when shrinking removes a step.
   */
  long draw(int purpose, long bound) {
    return new SplittableRandom(seed * 0x9E3779B97F4A7C15L + nanos() * 1_000_003 + purpose)
        .nextLong(bound);
  }

  /** Runs an action that belongs to no process. */
  void afterMs(long delayMs, Runnable action) {
    after(null, delayMs * MS, action);
  }

  /** Runs an action of a process: later if that is paused, and never if it is dead. */
  void after(@Nullable NodeProcess process, long delayNanos, Runnable action) {
    queue.at(nanos() + Math.max(0, delayNanos), () -> run(process, action));
  }

  /** Runs an action of a process without a delay; for callers that belong to no process. */
  void run(@Nullable NodeProcess process, Runnable action) {
    if (process == null || process.admits(action)) {
      current = process;
      action.run();
      current = null;
    }
  }

  /** Runs an action of a process periodically. */
  void every(@Nullable NodeProcess process, long periodMs, Runnable action) {
    after(
        process,
        periodMs * MS,
        () -> {
          action.run();
          every(process, periodMs, action);
        });
  }

  /** Lets one second pass; false if it takes so many steps that the fleet must be in a loop. */
  boolean passSecond() {
    long end = nanos() + 1_000 * MS;
    queue.at(end, () -> {});
    for (int steps = 0; steps < MAX_STEPS_A_SECOND; steps++) {
      if (!queue.next(end)) {
        return true;
      }
    }
    return false;
  }
}
