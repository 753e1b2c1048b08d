package io.mycelium.persistence.cassandra;

import com.datastax.oss.driver.api.core.cql.Row;
import io.mycelium.persistence.JournalCopies;
import io.mycelium.persistence.JournalStore;
import io.mycelium.persistence.JournalUnavailableException;
import io.mycelium.persistence.StoredRow;
import io.mycelium.persistence.Stub;
import io.mycelium.persistence.cassandra.FeedPage.Reservation;
import io.mycelium.runtime.event.Openness;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Copies the journal of a stopped fleet into a keyspace that no fleet uses yet, with its indexes.
 * Events go first and their page of the feed after them, so a second run continues at the feed's
 * head.
 */
public final class CassandraImport {
  private static final int PAGE = 250;

  private final JournalStore source;
  private final CassandraStore target;
  private final Consumer<String> progress;
  private final FeedTable feed;
  private final EventTable events;
  private final EntityLists lists;
  private long head;

  /** An import that reports its progress. */
  public CassandraImport(JournalStore source, CassandraStore target, Consumer<String> progress) {
    this.source = source;
    this.target = target;
    this.progress = progress;
    this.feed = new FeedTable(target.cql());
    this.events = new EventTable(target.cql());
    this.lists = new EntityLists(target.cql());
  }

  /**
   * Copies what is missing.
   *
   * @param lastIndex the last index that the source has given out; new events follow it
   */
  public void run(long lastIndex) {
    head = feed.head();
    for (List<StoredRow> rows = source.reader().eventsAfter(head, PAGE);
        !rows.isEmpty();
        rows = source.reader().eventsAfter(head, PAGE)) {
      copy(rows);
      progress.accept("copied the events up to index %d of %d".formatted(head, lastIndex));
    }
    progress.accept("copying open and archived entities");
    copyOpenEntities(lastIndex);
    JournalCopies.forEachStub(source.reader(), this::copy);
    extendFeed(List.of(), lastIndex);
    JournalCopies.snapshots(source, target, progress);
  }

  private void copy(List<StoredRow> rows) {
    List<CompletableFuture<List<Row>>> writes = new ArrayList<>();
    for (StoredRow row : rows) {
      writes.add(events.copy(row, Openness.UNCHANGED));
      if (row.sequenceNr() == 1) {
        writes.add(lists.add(EntityLists.LIVE, row.persistenceId()));
      }
    }
    Cql.await(Cql.all(writes));
    extendFeed(rows, rows.getLast().ordering());
  }

  private void copy(Stub stub) {
    if (!target.replace(stub)) {
      throw new JournalUnavailableException(
          "%s has events after its stub in the keyspace".formatted(stub.persistenceId()));
    }
  }

  /** Opens each open entity at its last event, and closes those that an earlier run left open. */
  private void copyOpenEntities(long lastIndex) {
    Set<String> open = new HashSet<>();
    JournalCopies.forEachId(after -> source.reader().openIds("", after, PAGE), open::add);
    for (String id : open) {
      long highest = source.events().highest(id);
      for (StoredRow last : source.reader().events(id, highest, highest, 1)) {
        Cql.await(lists.open(id, last.ordering()));
        Cql.await(events.copy(last, Openness.OPENED));
      }
    }
    JournalCopies.forEachId(
        after -> lists.openIds("", after, PAGE),
        id -> {
          if (!open.contains(id)) {
            Cql.await(lists.close(id, lastIndex));
            long highest = source.events().highest(id);
            source
                .reader()
                .events(id, highest, highest, 1)
                .forEach(last -> Cql.await(events.copy(last, Openness.CLOSED)));
          }
        });
  }

  private void extendFeed(List<StoredRow> rows, long upTo) {
    while (head < upTo) {
      long first = head + 1;
      long last = Math.min(upTo, FeedPage.bucketEnd(first));
      List<Reservation> reservations =
          rows.stream()
              .filter(row -> row.ordering() >= first && row.ordering() <= last)
              .map(Reservation::of)
              .toList();
      if (!feed.add(new FeedPage(first, last, reservations))) {
        throw new JournalUnavailableException(
            "another process writes to %s; let only one migration run"
                .formatted(target.cql().settings()));
      }
      head = last;
    }
  }
}
