package io.mycelium.audit.proof;

import io.mycelium.actors.event.Audited;
import io.mycelium.actors.event.BrokenChainException;
import io.mycelium.actors.event.Envelope;
import io.mycelium.actors.event.EventFormatException;
import io.mycelium.actors.event.HybridTime;
import io.mycelium.audit.retention.Retained;
import io.mycelium.persistence.JournalReader;
import io.mycelium.persistence.StoredRow;
import io.mycelium.persistence.audit.ChainVerifier;
import java.time.Instant;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Optional;
import java.util.SequencedMap;

/** Checks the hash chains of all entities in one pass over the feed, in bounded memory. */
final class ChainCheck {
  private final JournalReader journal;
  private final int maxHeads;
  private final boolean isPart;
  private final SequencedMap<String, Audited<String>> heads = new LinkedHashMap<>();
  private boolean idsRepeat;
  private long lastIndex;
  private long latestMs;

  /**
   * Keeps the heads of {@code maxHeads} entities, and reads an older one again when it is needed.
   *
   * @param isPart whether the journal may lack the first events of an entity
   */
  ChainCheck(JournalReader journal, int maxHeads, boolean isPart) {
    this.maxHeads = maxHeads;
    this.journal = journal;
    this.isPart = isPart;
  }

  /** Notes a sealed event, whose place in its chain the checkpoints vouch for. */
  void skip(StoredRow row) {
    lastIndex = row.ordering();
    idsRepeat = true;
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
    idsRepeat |= row.persistenceId().equals(SealLog.ID);
    try {
      Audited<String> head = headBefore(row);
      if (row.sequenceNr() > head.sequenceNr() + 1) {
        return Optional.of(
            new Fault(
                new EventName(0, row.persistenceId(), head.sequenceNr() + 1),
                "it is missing or out of order; the next one is " + EventName.of(row)));
      }
      head = ChainVerifier.follow(head, row);
      heads.putLast(row.persistenceId(), head);
      latestMs = Math.max(latestMs, head.time().wallMs());
    } catch (BrokenChainException | EventFormatException e) {
      return fault(row, String.valueOf(e.getMessage()));
    }
    if (heads.size() > maxHeads) {
      heads.pollFirstEntry();
    }
    return Optional.empty();
  }

  /** The latest time of the events so far. */
  Instant latest() {
    return Instant.ofEpochMilli(latestMs);
  }

  private Audited<String> headBefore(StoredRow row) {
    Audited<String> empty = Audited.empty(row.persistenceId(), "");
    Audited<String> known = heads.get(row.persistenceId());
    if (row.sequenceNr() == 1) {
      return known == null || (idsRepeat && Retained.ends(row.persistenceId())) ? empty : known;
    }
    if (known != null) {
      return known;
    }
    return journal
        .before(row)
        .map(before -> Audited.at(before.envelope(), ""))
        .orElseGet(() -> isPart ? claimedBy(row.envelope()) : empty);
  }

  private static Audited<String> claimedBy(Envelope next) {
    return new Audited<>(
        next.persistenceId(), "", next.sequenceNr() - 1, next.previous(), 0, HybridTime.ZERO);
  }

  private static Optional<Fault> fault(StoredRow row, String reason) {
    return Optional.of(new Fault(EventName.of(row), reason));
  }
}
