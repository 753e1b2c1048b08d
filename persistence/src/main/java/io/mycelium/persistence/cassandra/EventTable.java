package io.mycelium.persistence.cassandra;

import com.datastax.oss.driver.api.core.cql.Row;
import io.mycelium.persistence.NewEvent;
import io.mycelium.persistence.StoredRow;
import io.mycelium.persistence.Stub;
import io.mycelium.persistence.cassandra.Cql.Query;
import io.mycelium.persistence.cassandra.FeedPage.Reservation;
import io.mycelium.runtime.event.Openness;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The statements on the table {@code events}. An entity has one partition for each bucket of
 * sequence numbers. The events of one append are all in the bucket of the first.
 *
 * <p>Without {@code stub_nr}, the column {@code stub} of the first partition holds the sequence
 * number of the entity's base: the partitions before that event may be empty.
 */
final class EventTable {
  /** The most events of one append. */
  static final int MAX_APPEND = 5_000;

  static final long BUCKET_SIZE = 10_000;

  static final String PARTITION = " WHERE id = ? AND bucket = ?";
  static final String ROW = PARTITION + " AND sequence_nr = ?";
  private static final String SET =
      " SET ordering = ?, openness = ?, serializer = ?, manifest = ?, previous = ?, digest = ?,"
          + " encoded = ?"
          + ROW;
  private static final String INSERT = "UPDATE mycelium.events" + SET + " IF ordering = null";
  private static final String SELECT =
      "SELECT sequence_nr, ordering, openness, serializer, manifest, previous, digest, encoded"
          + " FROM mycelium.events"
          + PARTITION
          + " AND sequence_nr >= ? AND sequence_nr <= ? LIMIT ?";

  private final Cql cql;

  /** A stored event, and whether it opened or closed its entity. */
  record Event(StoredRow row, Openness change) {}

  /** The outcome of a reservation. */
  enum Outcome {
    /** The reservation's events are stored. */
    STORED,
    /** The reservation's first sequence number went to another reservation. */
    TAKEN,
    /** A reader of the feed cancelled it. */
    CANCELLED,
    /** The entity is archived. */
    ARCHIVED,
    /** The reservation's events may still be stored. */
    UNDECIDED
  }

  /**
   * The end of an entity's log.
   *
   * @param closedAt the index of the last event if that closed the entity, else 0
   */
  record Tail(long sequenceNr, long closedAt, boolean archived) {}

  EventTable(Cql cql) {
    this.cql = cql;
  }

  static long bucket(long sequenceNr) {
    return (sequenceNr - 1) / BUCKET_SIZE;
  }

  /** The first bucket that may hold an event: an append that began there may reach this far. */
  static long firstBucket(long sequenceNr) {
    return bucket(Math.max(1, sequenceNr - MAX_APPEND + 1));
  }

  /** Stores the events, unless their reservation, a sequence number or their entity is gone. */
  CompletableFuture<Outcome> insert(Reservation reserved, List<NewEvent> events, Openness change) {
    long bucket = bucket(reserved.sequenceNr());
    if (bucket == 0 || change != Openness.OPENED) {
      return insertAll(reserved, events, change);
    }
    // A condition can't reach the first partition, which a removal deletes first.
    return range(reserved.id(), 0, 1, 1, 1)
        .thenCompose(
            first ->
                first.isEmpty()
                    ? CompletableFuture.completedFuture(Outcome.TAKEN)
                    : insertAll(reserved, events, change));
  }

  private CompletableFuture<Outcome> insertAll(
      Reservation reserved, List<NewEvent> events, Openness change) {
    long bucket = bucket(reserved.sequenceNr());
    List<Query> batch = new ArrayList<>();
    StoredRow first = events.getFirst().row();
    if (bucket == 0 && first.isSealed() && first.sequenceNr() > 1) {
      // A condition needs a write, so this one repeats a value of the event before.
      batch.add(
          Query.of(
              "UPDATE mycelium.events SET serializer = ?" + ROW + " IF ordering != null",
              first.serializer(),
              reserved.id(),
              bucket,
              first.sequenceNr() - 1));
    }
    for (int i = 0; i < events.size(); i++) {
      Openness said = i == events.size() - 1 ? change : Openness.UNCHANGED;
      List<Object> values = values(events.get(i).row(), reserved.index() + i, said, bucket);
      if (i == 0) {
        values.add(reserved.index());
      }
      batch.add(
          new Query(
              i == 0 ? INSERT + " AND stub_nr = null AND cancelled[?] = null" : INSERT,
              values,
              false));
    }
    return cql.applied(batch)
        .thenCompose(
            applied ->
                applied
                    ? CompletableFuture.completedFuture(Outcome.STORED)
                    : outcome(reserved, true));
  }

  /**
   * Stores a copied event. Only for a keyspace that no fleet uses yet; the fixed, old timestamp
   * lets every later conditional write win.
   */
  CompletableFuture<List<Row>> copy(StoredRow row, Openness change) {
    return cql.run(
        new Query(
            "UPDATE mycelium.events USING TIMESTAMP %d%s"
                .formatted(change == Openness.UNCHANGED ? 1 : 2, SET),
            values(row, row.ordering(), change, bucket(row.sequenceNr())),
            false));
  }

  private static List<Object> values(StoredRow row, long index, Openness change, long bucket) {
    return new ArrayList<>(
        List.of(
            index,
            change.name(),
            row.serializer(),
            row.manifest(),
            ByteBuffer.wrap(row.previous()),
            ByteBuffer.wrap(row.digest()),
            ByteBuffer.wrap(row.bytes()),
            row.persistenceId(),
            bucket,
            row.sequenceNr()));
  }

  /** With {@code settled}, a conditional write that is under way is completed or voided first. */
  CompletableFuture<Outcome> outcome(Reservation reserved, boolean settled) {
    long bucket = bucket(reserved.sequenceNr());
    Query row =
        Query.of(
            "SELECT ordering FROM mycelium.events" + ROW,
            reserved.id(),
            bucket,
            reserved.sequenceNr());
    Query partition =
        Query.of(
            "SELECT stub_nr, cancelled FROM mycelium.events" + PARTITION + " LIMIT 1",
            reserved.id(),
            bucket);
    return cql.run(settled ? row.settled() : row)
        .thenCompose(
            found ->
                found.isEmpty()
                    ? cql.run(partition).thenApply(statics -> withoutEvent(reserved, statics))
                    : CompletableFuture.completedFuture(
                        found.getFirst().getLong("ordering") == reserved.index()
                            ? Outcome.STORED
                            : Outcome.TAKEN));
  }

  private static Outcome withoutEvent(Reservation reserved, List<Row> statics) {
    if (statics.isEmpty()) {
      return Outcome.UNDECIDED;
    }
    if (!statics.getFirst().isNull("stub_nr")) {
      return Outcome.ARCHIVED;
    }
    Map<Long, Boolean> cancelled =
        statics.getFirst().getMap("cancelled", Long.class, Boolean.class);
    return cancelled != null && cancelled.containsKey(reserved.index())
        ? Outcome.CANCELLED
        : Outcome.UNDECIDED;
  }

  /** Makes sure that a reservation is never used, unless it has been; returns which. */
  CompletableFuture<Outcome> cancel(Reservation reserved) {
    Query cancel =
        Query.of(
            "UPDATE mycelium.events SET cancelled[?] = true" + ROW + " IF ordering = null",
            reserved.index(),
            reserved.id(),
            bucket(reserved.sequenceNr()),
            reserved.sequenceNr());
    return cql.applied(List.of(cancel))
        .thenCompose(
            applied ->
                applied
                    ? CompletableFuture.completedFuture(Outcome.CANCELLED)
                    : outcome(reserved, true));
  }

  /** The events of one partition, both ends included. */
  CompletableFuture<List<Event>> range(String id, long bucket, long from, long to, int limit) {
    return cql.run(Query.of(SELECT, id, bucket, from, to, limit))
        .thenApply(rows -> rows.stream().map(row -> event(id, row)).toList());
  }

  /** The events of an entity, both ends included. Blocks. */
  List<StoredRow> ofEntity(String id, long from, long to, int limit) {
    List<StoredRow> rows = new ArrayList<>();
    long next = Math.max(from, 1);
    long bucket = firstBucket(next);
    while (rows.size() < limit && next <= to && bucket <= bucket(next)) {
      for (Event event : Cql.await(range(id, bucket++, next, to, limit - rows.size()))) {
        rows.add(event.row());
        next = event.row().sequenceNr() + 1;
      }
    }
    return rows;
  }

  private static Event event(String id, Row row) {
    String openness = Cql.text(row, "openness");
    return new Event(
        new StoredRow(
            row.getLong("ordering"),
            id,
            row.getLong("sequence_nr"),
            row.getInt("serializer"),
            Cql.text(row, "manifest"),
            Cql.bytes(row, "previous"),
            Cql.bytes(row, "digest"),
            Cql.bytes(row, "encoded")),
        openness.isEmpty() ? Openness.UNCHANGED : Openness.valueOf(openness));
  }

  /** Reads at {@code LOCAL_SERIAL}, so a write whose outcome was unknown is decided. Blocks. */
  Tail tail(String id) {
    Tail tail = new Tail(0, 0, false);
    for (long bucket = 0; bucket <= bucket(tail.sequenceNr() + 1); bucket++) {
      Query last =
          Query.of(
              "SELECT sequence_nr, ordering, openness, stub_nr, stub FROM mycelium.events"
                  + PARTITION
                  + " ORDER BY sequence_nr DESC LIMIT 1",
              id,
              bucket);
      for (Row row : Cql.await(cql.run(last.settled()))) {
        if (!row.isNull("stub_nr")) {
          return new Tail(row.getLong("stub_nr"), 0, true);
        }
        if (!row.isNull("stub")) {
          tail = new Tail(ByteBuffer.wrap(Cql.bytes(row, "stub")).getLong(), 0, false);
          bucket = Math.max(bucket, firstBucket(tail.sequenceNr()) - 1);
        }
        if (!row.isNull("sequence_nr") && row.getLong("sequence_nr") >= tail.sequenceNr()) {
          boolean closed = Cql.text(row, "openness").equals(Openness.CLOSED.name());
          tail = new Tail(row.getLong("sequence_nr"), closed ? row.getLong("ordering") : 0, false);
        }
      }
    }
    return tail;
  }

  CompletableFuture<Optional<Stub>> stub(String id) {
    return cql.run(
            Query.of("SELECT stub_nr, stub FROM mycelium.events" + PARTITION + " LIMIT 1", id, 0L))
        .thenApply(
            rows ->
                rows.stream()
                    .filter(row -> !row.isNull("stub_nr"))
                    .map(row -> new Stub(id, row.getLong("stub_nr"), Cql.bytes(row, "stub")))
                    .findFirst());
  }

  /** Replaces the events by the stub; false if one follows the stub's. Safe to repeat. Blocks. */
  boolean archive(Stub stub) {
    long last = bucket(stub.sequenceNr() + 1);
    // The partition of the next append refuses writers before any event is deleted.
    if (last > 0 && !Cql.await(cql.applied(List.of(mark(stub, last))))) {
      return false;
    }
    for (long bucket = 0; bucket <= last; bucket++) {
      Query delete =
          Query.of(
              "DELETE FROM mycelium.events" + PARTITION + " AND sequence_nr <= ?",
              stub.persistenceId(),
              bucket,
              stub.sequenceNr());
      if (!Cql.await(cql.applied(List.of(mark(stub, bucket), delete)))) {
        return false;
      }
    }
    return true;
  }

  /** Makes a partition refuse appends, unless an event follows the stub's. */
  static Query mark(Stub stub, long bucket) {
    return Query.of(
        "UPDATE mycelium.events SET stub_nr = ?, stub = ?" + ROW + " IF ordering = null",
        stub.sequenceNr(),
        ByteBuffer.wrap(stub.bytes()),
        stub.persistenceId(),
        bucket,
        stub.sequenceNr() + 1);
  }
}
