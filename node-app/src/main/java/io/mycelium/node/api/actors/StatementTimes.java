package io.mycelium.node.api.actors;

import io.mycelium.actors.release.ReleaseLogActor;
import io.mycelium.actors.release.ReleaseLogEvent;
import io.mycelium.fleet.api.UnavailableException;
import io.mycelium.persistence.JournalReader;
import io.mycelium.persistence.StoredRow;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.pekko.persistence.typed.PersistenceId;

/**
 * The times at which statements entered the release log, read incrementally from the journal. A
 * statement has no time of its own, so this is the time of its event, by the clock of the node that
 * appended it.
 */
final class StatementTimes {
  private static final String LOG =
      PersistenceId.of(ReleaseLogActor.KEY.name(), ReleaseLogActor.ID).id();

  /** Each event has a statement of up to 192 KiB. */
  private static final int PAGE = 64;

  private final JournalReader journal;
  private final Map<Long, Instant> times = new HashMap<>();
  private long readUpTo;

  StatementTimes(JournalReader journal) {
    this.journal = journal;
  }

  /** By the index of the statement, as far as the journal can be read. */
  synchronized Map<Long, Instant> current() {
    try {
      List<StoredRow> page;
      do {
        page = EntityClient.reading(() -> journal.events(LOG, readUpTo + 1, Long.MAX_VALUE, PAGE));
        page.forEach(this::fold);
      } while (page.size() == PAGE);
    } catch (UnavailableException e) {
      // Without the journal, the statements are still shown, but without times.
    }
    return Map.copyOf(times);
  }

  private void fold(StoredRow row) {
    readUpTo = row.sequenceNr();
    switch (ReleaseLogActor.EVENTS.decode(row.envelope().payload())) {
      case ReleaseLogEvent.Appended appended ->
          times.put(appended.index(), row.envelope().time().wall());
    }
  }
}
