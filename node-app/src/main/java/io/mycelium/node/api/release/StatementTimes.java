package io.mycelium.node.api.release;

import io.mycelium.fleet.api.UnavailableException;
import io.mycelium.node.api.entity.EntityClient;
import io.mycelium.node.release.JournalStatements;
import io.mycelium.persistence.JournalReader;
import java.time.Instant;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The times at which statements entered the release log, read from the journal on demand. A
 * statement has no time of its own, so this is the time of its event, by the clock of the node that
 * appended it.
 */
public final class StatementTimes {
  private final JournalStatements journal;
  private final Map<Long, Instant> times = new ConcurrentHashMap<>();

  public StatementTimes(JournalReader journal) {
    this.journal = new JournalStatements(journal);
  }

  /** The time by the index of a statement, for one answer; null if the journal can't be read. */
  public LongFunction<@Nullable Instant> current() {
    AtomicBoolean reachable = new AtomicBoolean(true);
    return index -> {
      if (!times.containsKey(index) && reachable.get()) {
        try {
          times.putAll(EntityClient.reading(() -> journal.timesAround(index)));
        } catch (UnavailableException e) {
          // Without the journal, the statements are still shown, but without times.
          reachable.set(false);
        }
      }
      return times.get(index);
    };
  }
}
