package io.mycelium.persistence.postgres;

import io.mycelium.persistence.JournalReader;
import io.mycelium.persistence.JournalStore;
import io.mycelium.persistence.StoredRow;
import io.mycelium.persistence.Stub;
import io.mycelium.persistence.sql.JournalSessions;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Copies the events, stubs and open entities of a stopped fleet into a schema, with their indexes.
 */
record PostgresImport(JournalStore source, JournalSessions target, Consumer<String> progress) {
  private static final int PAGE = 500;
  private static final String EVENTS =
      "INSERT INTO JOURNAL.events SELECT * FROM unnest(?, ?, ?, ?, ?, ?, ?, ?)";
  private static final String STUBS =
      """
      WITH added AS (
        INSERT INTO JOURNAL.stubs SELECT * FROM unnest(?, ?, ?) ON CONFLICT DO NOTHING
        RETURNING persistence_id)
      SELECT JOURNAL.forget(persistence_id) FROM added""";

  /** Copies what follows the index {@code head}, which an earlier run has reached. */
  void run(long head, long lastIndex) {
    JournalReader reader = source.reader();
    for (List<StoredRow> rows = reader.eventsAfter(head, PAGE);
        !rows.isEmpty();
        rows = reader.eventsAfter(rows.getLast().ordering(), PAGE)) {
      Stream<Object> indexes = Stream.of(rows.stream().mapToLong(StoredRow::ordering).toArray());
      write(EVENTS, Stream.concat(indexes, PostgresDialect.columns(rows)).toArray());
      progress.accept(
          "copied the events up to index %d of %d".formatted(rows.getLast().ordering(), lastIndex));
    }
    progress.accept("copying open and archived entities");
    write("DELETE FROM JOURNAL.open");
    for (List<String> ids = reader.openIds("", "", PAGE);
        !ids.isEmpty();
        ids = reader.openIds("", ids.getLast(), PAGE)) {
      write("INSERT INTO JOURNAL.open SELECT unnest(?)", (Object) ids.toArray(String[]::new));
    }
    for (List<Stub> stubs = reader.stubs("", "", PAGE);
        !stubs.isEmpty();
        stubs = reader.stubs("", stubs.getLast().persistenceId(), PAGE)) {
      write(
          STUBS,
          stubs.stream().map(Stub::persistenceId).toArray(String[]::new),
          stubs.stream().mapToLong(Stub::sequenceNr).toArray(),
          stubs.stream().map(Stub::bytes).toArray(byte[][]::new));
    }
    write("UPDATE JOURNAL.state SET last_index = greatest(last_index, ?)", lastIndex);
    write("ANALYZE JOURNAL.events");
  }

  private void write(String sql, Object... values) {
    var _ = target.call("store the copy", session -> session.bound(sql, values).execute());
  }
}
