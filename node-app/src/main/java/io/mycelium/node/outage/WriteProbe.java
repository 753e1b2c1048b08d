package io.mycelium.node.outage;

import io.mycelium.persistence.JournalUnavailableException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Objects;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Tests whether this member can write the journal. A store may take the shared record and still
 * refuse events, so after a failed event it also writes an event. Thread-safe; one run at a time.
 */
public final class WriteProbe implements Runnable {
  /** How often to run the probe; while all is well, most runs do nothing. */
  public static final Duration TICK = Duration.ofSeconds(1);

  private static final Duration EVERY = Duration.ofSeconds(10);
  private static final Duration OVERDUE = Duration.ofSeconds(15);

  /** One failure may be only a connection that the store has closed. */
  private static final int MIN_FAILURES = 2;

  private final Ports ports;
  private volatile boolean eventFailed;
  private volatile @Nullable Long passedNanos;
  private volatile @Nullable Trial trial;

  /**
   * The dependencies of the probe.
   *
   * @param read throws unless the store answers
   * @param writeEvent throws unless an event is stored
   */
  public record Ports(
      Runnable read,
      OutageRecord record,
      Runnable writeEvent,
      InstantSource clock,
      LongSupplier nanos) {}

  /**
   * The tests since the last that passed.
   *
   * @param refusals the failures in a row in which the store answered, but did not take the record
   */
  private record Trial(long startNanos, int failures, int refusals, String reason) {}

  /** A probe that has not run yet. */
  public WriteProbe(Ports ports) {
    this.ports = ports;
  }

  /** The write of an event on this member has ended. */
  public void written(boolean succeeded) {
    eventFailed = !succeeded;
  }

  @Override
  public void run() {
    if (trial == null && !eventFailed && sincePassed().compareTo(EVERY) < 0) {
      return;
    }
    Trial before =
        Objects.requireNonNullElse(
            trial, new Trial(ports.nanos().getAsLong(), 0, 0, "a test write gets no answer"));
    trial = before;
    int refusals = 0;
    try {
      ports.read().run();
      refusals = before.refusals() + 1;
      if (eventFailed) {
        ports.record().rewrite();
        refusals = 0;
        trial = new Trial(before.startNanos(), before.failures(), refusals, before.reason());
        ports.writeEvent().run();
        eventFailed = false;
      }
      long startNanos = ports.nanos().getAsLong();
      ports.record().renew(ports.clock().instant(), sincePassed());
      // A write that has hung stored an old time, and the next must be able to see that gap.
      passedNanos = startNanos;
      trial = null;
    } catch (RuntimeException e) {
      trial =
          new Trial(
              before.startNanos(), before.failures() + 1, refusals, String.valueOf(e.getMessage()));
    }
  }

  private Duration sincePassed() {
    Long passed = passedNanos;
    return Duration.ofNanos(passed == null ? Long.MAX_VALUE : ports.nanos().getAsLong() - passed);
  }

  /** Why this member can't write the journal; empty if it can. Never blocks. */
  public Optional<String> failure() {
    return Optional.ofNullable(trial)
        .filter(
            open ->
                open.failures() >= MIN_FAILURES
                    || ports.nanos().getAsLong() - open.startNanos() >= OVERDUE.toNanos())
        .map(Trial::reason);
  }

  /** Whether a recent test has passed, and no write has failed since. Never blocks. */
  public boolean isConfirmed() {
    Trial open = trial;
    return !eventFailed
        && (open == null || open.failures() == 0)
        && sincePassed().compareTo(OVERDUE) < 0;
  }

  /** Throws if the store does not answer now, or has refused the last test writes. Blocks. */
  public void check() {
    ports.read().run();
    Trial open = trial;
    if (open != null && open.refusals() >= MIN_FAILURES) {
      throw new JournalUnavailableException(open.reason());
    }
  }
}
