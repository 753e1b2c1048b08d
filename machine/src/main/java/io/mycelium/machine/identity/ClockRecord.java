package io.mycelium.machine.identity;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import io.mycelium.cluster.FleetAuthority;
import io.mycelium.distribution.SettledClock;
import io.mycelium.fleet.operator.WardenException;
import java.io.File;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The readings of the wall clock that the warden keeps in {@code clock.json}, by which a step of
 * the clock is noticed before it does lasting damage. A long stop looks like a step. Times are
 * milliseconds since 1970.
 *
 * @param lastMs the last reading
 * @param latestMs the highest reading so far
 * @param steps the steps ahead, oldest first
 */
@JsonIgnoreProperties(ignoreUnknown = true) // A newer version may record more.
public record ClockRecord(long lastMs, long latestMs, List<Step> steps) {
  /** How often the warden notes the time. */
  public static final Duration INTERVAL = Duration.ofHours(1);

  /** A longer time between two readings is a step. */
  private static final Duration MAX_GAP = Duration.ofDays(1);

  /** After a longer step, a member starts only when its operator has confirmed the time. */
  static final Duration MAX_STEP = Duration.ofDays(365);

  /** An older step counts as time that has passed, or a fleet that seldom runs never cleans up. */
  private static final int MAX_STEPS = 64;

  private static final Logger LOG = LoggerFactory.getLogger(ClockRecord.class);
  private static final String FILE = "clock.json";

  /** Two readings between which the fleet did not run, or the clock was set ahead. */
  public record Step(long fromMs, long toMs) {
    long lengthMs() {
      return toMs - fromMs;
    }
  }

  /** Copies the list, which a file may lack. */
  public ClockRecord {
    steps = List.copyOf(Objects.requireNonNullElse(steps, List.of()));
  }

  /** The record after another reading. A clock that was set back undoes its steps that far. */
  ClockRecord after(long nowMs) {
    List<Step> next = new ArrayList<>();
    steps.stream()
        .filter(step -> step.fromMs() < nowMs)
        .forEach(step -> next.add(new Step(step.fromMs(), Math.min(step.toMs(), nowMs))));
    if (nowMs - lastMs > MAX_GAP.toMillis()) {
      next.add(new Step(lastMs, nowMs));
    }
    if (next.size() > MAX_STEPS) {
      next.removeFirst();
    }
    return new ClockRecord(nowMs, Math.max(latestMs, nowMs), next);
  }

  /** The last reading without the steps. */
  long settledMs() {
    return lastMs - steps.stream().mapToLong(Step::lengthMs).sum();
  }

  /** The reading that lies this long before the last one, if the steps took no time. */
  long agoMs(Duration time) {
    long ms = lastMs - time.toMillis();
    for (Step step : steps.reversed()) {
      ms -= ms < step.toMs() ? step.lengthMs() : 0;
    }
    return ms;
  }

  /** The clock for irreversible actions. Each call reads the record. */
  public static SettledClock settled(Path root, InstantSource clock) {
    return new SettledClock() {
      @Override
      public Instant instant() {
        return Instant.ofEpochMilli(at(root, clock.millis()).settledMs());
      }

      @Override
      public Instant ago(Duration time) {
        return Instant.ofEpochMilli(at(root, clock.millis()).agoMs(time));
      }

      @Override
      public boolean hasUnrecordedStepBack() {
        return read(root).filter(known -> known.lastMs() <= clock.millis()).isEmpty();
      }
    };
  }

  /** Stores a reading. A failure is only logged, since a node must start on a full disk too. */
  public static void note(Path root, Instant now) {
    write(root, at(root, now.toEpochMilli()));
  }

  /** Takes the time of its backup as the last reading of a directory that has never run. */
  public static void noteIfRestored(Path root, Instant backup, Instant now) {
    if (read(root).isEmpty() && lastStartMs(root).isEmpty()) {
      // An old backup must start without a confirmation, so the present counts as known.
      long latestMs = Math.max(backup.toEpochMilli(), now.toEpochMilli());
      write(root, new ClockRecord(backup.toEpochMilli(), latestMs, List.of()));
    }
  }

  private static void write(Path root, ClockRecord readings) {
    try {
      PrivateFiles.write(root.resolve(FILE), readings);
    } catch (WardenException e) {
      LOG.warn("the time was not noted: {}", e.getMessage());
    }
  }

  /**
   * Refuses a time at which a member must not write events, expire tokens or issue certificates.
   */
  public static void requirePlausible(Path root, Instant now) {
    Instant shown = now.truncatedTo(ChronoUnit.SECONDS);
    if (now.isBefore(FleetAuthority.EARLIEST_TIME)) {
      throw new WardenException(
          "this machine's clock says %s, which is before %s; set the clock, and start again"
              .formatted(shown, FleetAuthority.EARLIEST_TIME));
    }
    Instant latest = read(root).map(known -> Instant.ofEpochMilli(known.latestMs)).orElse(now);
    if (now.isAfter(latest.plus(MAX_STEP))) {
      throw new WardenException(
          ("this machine's clock says %s, more than %d days after the fleet last ran here (%s);"
                  + " set the clock, or if it is right, delete %s and start again")
              .formatted(
                  shown,
                  MAX_STEP.toDays(),
                  latest.truncatedTo(ChronoUnit.SECONDS),
                  root.resolve(FILE)));
    }
  }

  private static ClockRecord at(Path root, long nowMs) {
    return read(root)
        .orElseGet(() -> new ClockRecord(lastStartMs(root).orElse(nowMs), nowMs, List.of()))
        .after(nowMs);
  }

  /** Each start of a node writes its lock, also in a directory that has no record. */
  private static OptionalLong lastStartMs(Path root) {
    return Stream.ofNullable(root.resolve("nodes").toFile().listFiles())
        .flatMap(Stream::of)
        .mapToLong(node -> new File(node, "lock").lastModified())
        .filter(ms -> ms > 0)
        .max();
  }

  private static Optional<ClockRecord> read(Path root) {
    try {
      return PrivateFiles.read(root.resolve(FILE), ClockRecord.class);
    } catch (WardenException e) {
      LOG.warn("a step of the clock can't be noticed: {}", e.getMessage());
      return Optional.empty();
    }
  }
}
