package io.mycelium.audit.proof;

import io.mycelium.actors.event.Audited;
import io.mycelium.actors.event.BrokenChainException;
import io.mycelium.actors.event.EventFormatException;
import io.mycelium.persistence.JournalReader;
import io.mycelium.persistence.StoredRow;
import io.mycelium.persistence.audit.ChainVerifier;
import java.time.Instant;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;

/** Checks the hash chains of all entities in one pass over the feed, in bounded memory. */
final class ChainCheck {
  private final JournalReader journal;
  private final int maxTasks;
  private final SequencedMap<String, Audited<String>> tasks = new LinkedHashMap<>();
  private final Map<String, Audited<String>> others = new HashMap<>();
  private long lastIndex;
  private long latestMs;

  /** Keeps the heads of {@code maxTasks} tasks, and reads an older one again when it is needed. */
  ChainCheck(JournalReader journal, int maxTasks) {
    this.maxTasks = maxTasks;
    this.journal = journal;
  }

  /** Checks the next event of the feed, whose bytes have this digest. */
  Optional<Fault> add(StoredRow row, byte[] digest) {
    if (!Arrays.equals(digest, row.digest())) {
      return fault(row, "its bytes do not match its stored digest");
    }
    if (row.ordering() <= lastIndex) {
      return fault(row, "it is out of order, after index " + lastIndex);
    }
    lastIndex = row.ordering();
    Map<String, Audited<String>> heads = TaskRows.isTask(row) ? tasks : others;
    try {
      Audited<String> head = heads.get(row.persistenceId());
      head = head == null ? headBefore(row) : head;
      if (row.sequenceNr() > head.sequenceNr() + 1) {
        return Optional.of(
            new Fault(
                new EventName(0, row.persistenceId(), head.sequenceNr() + 1),
                "it is missing or out of order; the next one is " + EventName.of(row)));
      }
      head = ChainVerifier.follow(head, row);
      heads.put(row.persistenceId(), head);
      latestMs = Math.max(latestMs, head.time().wallMs());
    } catch (BrokenChainException | EventFormatException e) {
      return fault(row, String.valueOf(e.getMessage()));
    }
    if (tasks.size() > maxTasks) {
      tasks.pollFirstEntry();
    }
    return Optional.empty();
  }

  /** The latest time of the events so far. */
  Instant latest() {
    return Instant.ofEpochMilli(latestMs);
  }

  private Audited<String> headBefore(StoredRow row) {
    long number = row.sequenceNr() - 1;
    if (number > 0) {
      for (StoredRow before : journal.events(row.persistenceId(), number, number, 1)) {
        if (before.ordering() < row.ordering()) {
          return Audited.at(before.envelope(), "");
        }
      }
    }
    return Audited.empty(row.persistenceId(), "");
  }

  private static Optional<Fault> fault(StoredRow row, String reason) {
    return Optional.of(new Fault(EventName.of(row), reason));
  }
}
