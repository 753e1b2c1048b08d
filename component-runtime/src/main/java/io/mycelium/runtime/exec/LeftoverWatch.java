package io.mycelium.runtime.exec;

import io.mycelium.runtime.AttemptListener;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Looks at the {@link Leftovers} of one attempt once in each grace period. */
final class LeftoverWatch {
  /** The kernel counts processor time too coarsely for a shorter period. */
  private static final Duration MIN_PERIOD = Duration.ofMillis(500);

  /** A loop that has changed no output for this many periods counts as idle. */
  private static final int LOOP_PERIODS = 6;

  private final Supplier<Leftovers> look;
  private final Duration period;
  private final AttemptListener listener;
  private final LongConsumer workEnded;
  private @Nullable Leftovers last;
  private long lastNanos;
  private long workedNanos;
  private @Nullable Leftovers quiet;
  private long quietNanos;
  private boolean announced;

  /**
   * Once all are idle, {@code workEnded} gets the time of the last look that saw work, or else of
   * the first.
   */
  LeftoverWatch(
      Supplier<Leftovers> look, Duration grace, AttemptListener listener, LongConsumer workEnded) {
    this.look = look;
    this.period = Collections.max(List.of(grace, MIN_PERIOD));
    this.listener = listener;
    this.workEnded = workEnded;
  }

  /**
   * Whether only helpers are left, which have been idle for a period.
   *
   * @throws AttemptException if all have been idle, but one may still write
   */
  boolean onlyHelpersAreLeft(long nowNanos) throws AttemptException {
    Leftovers before = last;
    if (before != null && nowNanos - lastNanos < period.toNanos()) {
      return false;
    }
    Leftovers now = look.get();
    last = now;
    lastNanos = nowNanos;
    if (before == null || now.advancedSince(before, period)) {
      workedNanos = nowNanos;
    }
    if (before == null) {
      if (!now.all().isEmpty()) {
        // A waiting command shows the progress, but not the log.
        listener.progress(
            0,
            "the program has exited without 'wait' or 'kill' for %s: the task waits while they work, and idle ones are killed"
                .formatted(now.names()));
      }
      return false;
    }
    if (now.all().isEmpty() && !before.all().isEmpty()) {
      // The work has just ended, and a sandbox needs a moment to notice that.
      return false;
    }
    if (now.workedSince(before, period)) {
      announce(now);
      boolean onlyLoops = onlyLoopsRemain(before, now, nowNanos);
      if (onlyLoops) {
        workEnded.accept(workedNanos);
      }
      return onlyLoops;
    }
    workEnded.accept(workedNanos);
    Optional<String> unfinished = now.unfinished();
    if (unfinished.isPresent()) {
      throw new AttemptException(
          "program-failed",
          ("the program has exited, but its process %s, and was killed after %d ms without work"
                  + " (mycelium.programs.stop-grace): let the program 'wait' for it, or end it")
              .formatted(unfinished.get(), period.toMillis()));
    }
    return true;
  }

  /** Forgets the earlier looks, since paused processes seem idle. */
  void restart() {
    last = null;
    quiet = null;
  }

  /** Whether the last look saw a process that might yet have added to the result. */
  boolean sawUnknownProcess() {
    return last != null && !last.areKnownHelpers();
  }

  private boolean onlyLoopsRemain(Leftovers before, Leftovers now, long nowNanos) {
    if (quiet == null || !now.continues(quiet)) {
      quiet = now;
      quietNanos = nowNanos;
    }
    Duration quietFor = Duration.ofNanos(nowNanos - quietNanos);
    return quietFor.compareTo(period.multipliedBy(LOOP_PERIODS)) >= 0
        && now.onlyLoopsRemain(quiet, quietFor, before, period);
  }

  private void announce(Leftovers working) {
    if (!announced) {
      announced = true;
      listener.log(
          "(the program has exited, and the task waits for its processes %s: let the program end those that never finish)"
              .formatted(working.names()));
    }
  }
}
