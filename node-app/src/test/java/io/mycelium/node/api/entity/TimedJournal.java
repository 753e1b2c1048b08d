package io.mycelium.node.api.entity;

import io.mycelium.actors.event.AuditSerializer;
import io.mycelium.actors.event.Cause;
import io.mycelium.actors.event.Envelope;
import io.mycelium.actors.event.HybridTime;
import io.mycelium.actors.event.Payload;
import io.mycelium.persistence.JournalReader;
import io.mycelium.persistence.StoredRow;
import io.mycelium.persistence.Stub;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** A journal in memory, without lists of entities. */
public class TimedJournal implements JournalReader {
  /** The time of hour 0. */
  public static final Instant START = Instant.parse("2027-03-01T00:00:00Z");

  private final List<StoredRow> feed = new ArrayList<>();
  public long rowsRead;

  public void write(String id, long hour, Payload event) {
    write(id, START.plus(Duration.ofHours(hour)), event);
  }

  public void write(String id, Instant at, Payload event) {
    long number = 1 + feed.stream().filter(row -> row.persistenceId().equals(id)).count();
    HybridTime time = new HybridTime(at.toEpochMilli(), 0);
    byte[] sealed =
        Envelope.seal(
                new Envelope.Content(
                    id, number, event, time, 1, Cause.of("ada", "test"), Envelope.GENESIS))
            .encoded();
    feed.add(
        new StoredRow(
            feed.size() + 1L, id, number, AuditSerializer.ID, "", sealed, sealed, sealed));
  }

  private List<StoredRow> read(Predicate<StoredRow> wanted, int limit) {
    List<StoredRow> rows = feed.stream().filter(wanted).limit(limit).toList();
    rowsRead += rows.size();
    return rows;
  }

  @Override
  public List<StoredRow> events(String id, long from, long to, int limit) {
    return read(
        row -> row.persistenceId().equals(id) && row.sequenceNr() >= from && row.sequenceNr() <= to,
        limit);
  }

  @Override
  public List<StoredRow> eventsAfter(long ordering, String prefix, int limit) {
    return read(row -> row.ordering() > ordering && row.persistenceId().startsWith(prefix), limit);
  }

  @Override
  public Optional<StoredRow> last(String id) {
    rowsRead++;
    return feed.reversed().stream().filter(row -> row.persistenceId().equals(id)).findFirst();
  }

  @Override
  public long lastIndex() {
    return feed.size();
  }

  @Override
  public List<String> persistenceIds(String prefix, String after, int limit) {
    throw new UnsupportedOperationException("no start needs a list of entities");
  }

  @Override
  public List<String> openIds(String prefix, String after, int limit) {
    return persistenceIds(prefix, after, limit);
  }

  @Override
  public Optional<Stub> stub(String persistenceId) {
    return Optional.empty();
  }

  @Override
  public List<Stub> stubs(String prefix, String after, int limit) {
    return List.of();
  }

  @Override
  public void check() {}

  @Override
  public long nanos() {
    return 0;
  }

  @Override
  public void close() {}
}
