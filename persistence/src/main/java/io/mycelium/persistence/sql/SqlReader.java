package io.mycelium.persistence.sql;

import io.mycelium.actors.event.StoredSnapshot;
import io.mycelium.persistence.AnsweringTime;
import io.mycelium.persistence.BaseSnapshots;
import io.mycelium.persistence.Done;
import io.mycelium.persistence.JournalReader;
import io.mycelium.persistence.StoredRow;
import io.mycelium.persistence.Stub;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.pekko.persistence.SnapshotSelectionCriteria;

/** Reads a journal in an SQL database. */
public class SqlReader implements JournalReader {
  private final JournalSessions sessions;
  private final AnsweringTime time = new AnsweringTime(System::nanoTime);

  /** A reader that closes the pool with itself. */
  public SqlReader(JournalSessions sessions) {
    this.sessions = sessions;
  }

  @Override
  public List<StoredRow> events(String persistenceId, long from, long to, int limit) {
    requireLimit(limit);
    return read(
        "read " + persistenceId,
        session -> EventTable.ofEntity(session, persistenceId, from, to, limit));
  }

  @Override
  public List<StoredRow> eventsOfAll(List<String> persistenceIds) {
    List<StoredRow> rows =
        read("read entities", session -> EventTable.ofEntities(session, persistenceIds, MAX_LIMIT));
    Map<String, Long> counts = new HashMap<>();
    boolean isWhole =
        rows.size() < MAX_LIMIT
            && rows.stream()
                .allMatch(
                    row -> row.sequenceNr() == counts.merge(row.persistenceId(), 1L, Long::sum));
    return isWhole ? rows : JournalReader.super.eventsOfAll(persistenceIds);
  }

  @Override
  public List<String> archivedAmong(List<String> persistenceIds) {
    return read("read archived entities", session -> StubTable.findAll(session, persistenceIds))
        .stream()
        .map(Stub::persistenceId)
        .toList();
  }

  @Override
  public List<StoredRow> eventsAfter(long ordering, String idPrefix, int limit) {
    requireLimit(limit);
    return read(
        "read on from " + ordering,
        session -> EventTable.inOrder(session, ordering, idPrefix, limit));
  }

  @Override
  public Optional<StoredSnapshot> base(String persistenceId) {
    return read(
            "read " + persistenceId,
            session ->
                SnapshotTable.latest(
                    session, BaseSnapshots.idOf(persistenceId), SnapshotSelectionCriteria.latest()))
        .map(BaseSnapshots::read);
  }

  @Override
  public Optional<StoredRow> last(String persistenceId) {
    long number =
        read("read " + persistenceId, session -> EventTable.highest(session, persistenceId));
    return events(persistenceId, number, number, 1).stream().findFirst();
  }

  @Override
  public long lastIndex() {
    return read("find the last event", EventTable::lastIndex);
  }

  @Override
  public List<String> persistenceIds(String prefix, String after, int limit) {
    requireLimit(limit);
    return read("list entities", session -> EventTable.ids(session, prefix, after, limit));
  }

  @Override
  public List<String> openIds(String prefix, String after, int limit) {
    requireLimit(limit);
    return read("list open entities", session -> EventTable.open(session, prefix, after, limit));
  }

  @Override
  public Optional<Stub> stub(String persistenceId) {
    return read("read " + persistenceId, session -> StubTable.find(session, persistenceId));
  }

  @Override
  public List<Stub> stubs(String prefix, String after, int limit) {
    requireLimit(limit);
    return read("list archived entities", session -> StubTable.list(session, prefix, after, limit));
  }

  @Override
  public void awaitDurable() {
    var _ =
        read(
            "make its events durable",
            session -> {
              sessions.dialect().force(session);
              return Done.DONE;
            });
  }

  @Override
  public void check() {
    var _ =
        read(
            "answer",
            session -> {
              sessions.dialect().check(session);
              return Done.DONE;
            });
  }

  @Override
  public long nanos() {
    return time.nanos();
  }

  private <T> T read(String what, JournalSessions.SqlWork<T> work) {
    boolean answered = false;
    try {
      T result = sessions.call(what, work);
      answered = true;
      return result;
    } finally {
      time.asked(answered);
    }
  }

  private static void requireLimit(int limit) {
    if (limit < 1 || limit > MAX_LIMIT) {
      throw new IllegalArgumentException("limit %d is not 1 to %d".formatted(limit, MAX_LIMIT));
    }
  }

  @Override
  public void close() {
    sessions.close();
  }
}
