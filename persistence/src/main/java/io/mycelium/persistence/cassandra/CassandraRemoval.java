package io.mycelium.persistence.cassandra;

import io.mycelium.actors.event.StoredSnapshot;
import io.mycelium.persistence.BaseSnapshots;
import io.mycelium.persistence.EventRemoval;
import io.mycelium.persistence.StoredRow;
import io.mycelium.persistence.Stub;
import io.mycelium.persistence.cassandra.Cql.Query;
import io.mycelium.persistence.cassandra.FeedPage.Reservation;
import java.nio.ByteBuffer;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Gatherers;
import org.apache.pekko.persistence.SnapshotSelectionCriteria;

/** Removes events from a journal in Cassandra, and their reservations from its feed. */
final class CassandraRemoval implements EventRemoval {
  private static final String DELETE = "DELETE FROM mycelium.events";
  private static final int AT_ONCE = 16;
  private static final int PAGE = 250;

  private final Cql cql;
  private final CassandraStore store;
  private final EventTable events;
  private final EntityLists lists;
  private final FeedTable feed;

  CassandraRemoval(CassandraStore store) {
    this.store = store;
    this.cql = store.cql();
    this.events = new EventTable(cql);
    this.lists = new EntityLists(cql);
    this.feed = new FeedTable(cql);
  }

  @Override
  public void begin(long throughIndex) {
    feed.allowGaps(throughIndex);
  }

  @Override
  public int remove(List<Last> entities) {
    return entities.stream()
        .gather(Gatherers.mapConcurrent(AT_ONCE, this::remove))
        .mapToInt(removed -> removed ? 1 : 0)
        .sum();
  }

  private boolean remove(Last last) {
    String id = last.persistenceId();
    List<StoredRow> end = events.ofEntity(id, last.sequenceNr(), Long.MAX_VALUE, 2);
    if (!end.stream().map(Last::of).toList().equals(List.of(last)) || store.isOpen(id)) {
      return false;
    }
    // INVARIANT: first, or a later entity with this id could recover from one of them.
    store.snapshots().delete(id, SnapshotSelectionCriteria.latest());
    long nowMs = InstantSource.system().millis();
    if (!deleteEvents(last)) {
      return false;
    }
    store.snapshots().delete(BaseSnapshots.idOf(id), SnapshotSelectionCriteria.latest());
    lists.removeAsOf(id, nowMs);
    return true;
  }

  private boolean deleteEvents(Last last) {
    String id = last.persistenceId();
    long next = last.sequenceNr() + 1;
    long end = EventTable.bucket(next);
    Query whileLast = Query.of(DELETE + EventTable.ROW + " IF ordering = null", id, end, next);
    Query whileOld =
        Query.of(DELETE + EventTable.ROW + " IF ordering <= ?", id, 0L, 1L, last.ordering());
    if (end == 0) {
      return applied(whileLast, whileOld, partition(id, 0));
    }
    // The last partition refuses writers first and is deleted last, so a crash can be made good.
    if (!applied(EventTable.mark(new Stub(id, last.sequenceNr(), new byte[0]), end))) {
      return false;
    }
    var _ = applied(whileOld, partition(id, 0));
    for (long bucket = 1; bucket <= end; bucket++) {
      Cql.await(cql.run(partition(id, bucket)));
    }
    return true;
  }

  private static Query partition(String id, long bucket) {
    return Query.of(DELETE + EventTable.PARTITION, id, bucket);
  }

  private boolean applied(Query... batch) {
    return Cql.await(cql.applied(List.of(batch)));
  }

  @Override
  public void trim(StoredSnapshot base, long from) {
    String id = base.persistenceId();
    long number = base.sequenceNr();
    BaseSnapshots.save(store.snapshots(), base);
    cql.rows(
        "UPDATE mycelium.events USING TIMESTAMP ? SET stub = ?" + EventTable.PARTITION,
        number,
        ByteBuffer.allocate(Long.BYTES).putLong(0, number),
        id,
        0L);
    for (long bucket = EventTable.firstBucket(from);
        from < number && bucket <= EventTable.bucket(number);
        bucket++) {
      cql.rows(
          DELETE + EventTable.PARTITION + " AND sequence_nr > 1 AND sequence_nr < ?",
          id,
          bucket,
          number);
    }
  }

  /** Rewrites each partition of the feed in which most reservations have lost their events. */
  @Override
  public void finish(long throughIndex) {
    FeedReader reader = new FeedReader(cql);
    for (long first = 1; FeedPage.bucketEnd(first) <= throughIndex; first += FeedPage.BUCKET_SIZE) {
      long end = FeedPage.bucketEnd(first);
      List<Reservation> kept = new ArrayList<>();
      List<EventTable.Event> page;
      do {
        page = reader.between(kept.isEmpty() ? first - 1 : kept.getLast().index(), end, "", PAGE);
        page.forEach(event -> kept.add(Reservation.of(event.row())));
      } while (page.size() == PAGE);
      if (2L * kept.size() < feed.reservedEvents(first)) {
        feed.replace(first, kept);
      }
    }
  }
}
