package io.mycelium.node.metrics;

import io.mycelium.node.api.Metric;
import io.mycelium.persistence.JournalReader;
import io.mycelium.persistence.JournalUnavailableException;
import java.time.Duration;
import java.util.Map;

/** Whether the journal answers. A timer runs it, so that a scrape never waits for the journal. */
public final class JournalProbe implements Runnable {
  /** The time between two checks. */
  public static final Duration INTERVAL = Duration.ofSeconds(5);

  private final JournalReader journal;
  private volatile boolean available = true;

  /** Probes this journal. */
  public JournalProbe(JournalReader journal) {
    this.journal = journal;
  }

  @Override
  public void run() {
    try {
      journal.check();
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
