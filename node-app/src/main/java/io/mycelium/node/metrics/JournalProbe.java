package io.mycelium.node.metrics;

import io.mycelium.node.api.Metric;
import io.mycelium.persistence.JournalUnavailableException;
import java.time.Duration;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * Whether the journal can be used. A timer runs it, so that a scrape never waits for the journal.
 */
public final class JournalProbe implements Runnable {
  /** The time between two checks. */
  public static final Duration INTERVAL = Duration.ofSeconds(5);

  /** For how long a stored write shows that the journal answers. */
  private static final long RECENT_NANOS = Duration.ofMillis(100).toNanos();

  private final Runnable check;
  private final LongSupplier nanos;
  private volatile long answersUntilNanos;
  private volatile boolean available = true;

  /** Probes with a check that throws while the journal can't be used. */
  public JournalProbe(Runnable check, LongSupplier nanos) {
    this.check = check;
    this.nanos = nanos;
    this.answersUntilNanos = nanos.getAsLong();
  }

  /** A write to the journal has ended. */
  public void written(boolean succeeded) {
    answersUntilNanos = nanos.getAsLong() + (succeeded ? RECENT_NANOS : 0);
  }

  /** Whether the last write was stored, and only a moment ago. */
  public boolean hasJustWritten() {
    return answersUntilNanos - nanos.getAsLong() > 0;
  }

  @Override
  public void run() {
    try {
      check.run();
      available = true;
    } catch (JournalUnavailableException e) {
      available = false;
    }
  }

  /** The result of the last check. */
  public Metric metric() {
    return new Metric(
        "journal_available",
        "1 if the journal answered this node's last check",
        Metric.Type.GAUGE,
        Map.of(),
        available ? 1 : 0);
  }
}
