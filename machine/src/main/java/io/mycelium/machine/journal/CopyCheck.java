package io.mycelium.machine.journal;

import io.mycelium.fleet.operator.WardenException;
import io.mycelium.persistence.JournalCopies;
import io.mycelium.persistence.JournalReader;
import io.mycelium.persistence.StoredRow;
import io.mycelium.persistence.audit.ChainVerifier;
import java.util.List;
import java.util.function.Consumer;

/** Compares the copy of a journal with its source, and verifies the copy's hash chains. */
final class CopyCheck {
  private static final int PAGE = 500;

  private final String target;
  private final Consumer<String> progress;
  private long events;
  private long entities;

  private CopyCheck(String target, Consumer<String> progress) {
    this.target = target;
    this.progress = progress;
  }

  /** Returns how much was checked, in words; {@code target} names the copy in errors. */
  static String verify(
      JournalReader source, JournalReader copy, String target, Consumer<String> progress) {
    CopyCheck check = new CopyCheck(target, progress);
    check.compareFeeds(source, copy);
    ChainVerifier verifier = new ChainVerifier(copy);
    JournalCopies.forEachId(
        after -> source.persistenceIds("", after, PAGE), id -> check.verify(verifier, id));
    return "%d events of %d entities".formatted(check.events, check.entities);
  }

  private void compareFeeds(JournalReader source, JournalReader copy) {
    long after = 0;
    List<StoredRow> page;
    do {
      page = source.eventsAfter(after, PAGE);
      if (!page.equals(copy.eventsAfter(after, PAGE))) {
        throw new WardenException(
            ("%s differs from the fleet's journal after index %d, and the fleet keeps the latter;"
                    + " migrate again into an empty keyspace or schema")
                .formatted(target, after));
      }
      after = page.isEmpty() ? after : page.getLast().ordering();
      events += page.size();
      progress.accept("compared %d events".formatted(events));
    } while (!page.isEmpty());
  }

  private void verify(ChainVerifier verifier, String id) {
    if (verifier.verify(id) instanceof ChainVerifier.Verdict.Broken broken) {
      throw new WardenException(
          ("the hash chain of %s is broken at event %d (%s), and the fleet keeps its"
                  + " journal; restore a backup, and migrate that")
              .formatted(id, broken.sequenceNr(), broken.reason()));
    }
    progress.accept("verified the chains of %d entities".formatted(++entities));
  }
}
