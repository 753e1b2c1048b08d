package io.mycelium.runtime.supervisor;

import io.mycelium.runtime.confinement.Uptime;
import java.time.Duration;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The latest line of a watcher. Times are ticks of {@link Uptime}.
 *
 * @param leftBy the process id of the owner whose end the watcher has acted on; 0 for none
 * @param ranTicks how long the program had run before this phase
 * @param sinceTicks when this phase began
 */
public record WatcherReport(Phase phase, long leftBy, long ranTicks, long sinceTicks) {
  private static final Pattern LINE =
      Pattern.compile(
          "(running|paused|ended|unstored|killed) (\\d{1,18}) (\\d{1,18}) (\\d{1,18})\n");

  /** The phases of a supervised program. */
  public enum Phase {
    /** The watcher has not reported yet. */
    STARTING,
    /** The program runs under its owner's lease, or for its time of {@code on-cut-off}. */
    RUNNING,
    /** All its processes are stopped. */
    PAUSED,
    /** The program has exited, and all its output is in the folder. */
    ENDED,
    /** Some of its output could not be written. */
    UNSTORED,
    /** The watcher has killed it, because it did not stay paused or its pause was over. */
    KILLED
  }

  static WatcherReport parse(String text) {
    Matcher line = LINE.matcher(text);
    return line.lookingAt()
        ? new WatcherReport(
            Phase.valueOf(line.group(1).toUpperCase(Locale.ROOT)),
            Long.parseLong(line.group(2)),
            Long.parseLong(line.group(3)),
            Long.parseLong(line.group(4)))
        : new WatcherReport(Phase.STARTING, 0, 0, Uptime.now());
  }

  /** The time since this phase began. */
  public Duration age() {
    return Uptime.TICK.multipliedBy(Uptime.now() - sinceTicks);
  }

  /** How long the program has run, without its pauses. */
  public Duration ran() {
    return Uptime.TICK.multipliedBy(ranTicks).plus(phase == Phase.RUNNING ? age() : Duration.ZERO);
  }

  /** Whether the program is paused, or has resumed at most this long ago. */
  public boolean wasPausedWithin(Duration time) {
    return phase == Phase.PAUSED
        || (phase == Phase.RUNNING && ranTicks > 0 && age().compareTo(time) <= 0);
  }
}
