package io.mycelium.audit.proof;

import io.mycelium.persistence.JournalSettings;
import io.mycelium.persistence.StoredRow;
import io.mycelium.persistence.cassandra.CassandraServer;
import io.mycelium.persistence.cassandra.CassandraStore;
import io.mycelium.persistence.cassandra.Cql;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/** A journal in a real Cassandra, with access to its tables. */
final class CassandraLog implements Tampering, AutoCloseable {
  private static final String ROW = " WHERE id = ? AND bucket = 0 AND sequence_nr = ? IF EXISTS";

  private final String address = CassandraServer.shared().newJournal();
  private final Cql cql = CassandraServer.cql(address);
  private final CassandraStore store =
      new CassandraStore(
          CassandraServer.settings(address), JournalSettings.defaults(Path.of("unused")));

  @Override
  public void delete(StoredRow row) {
    cql.rows("DELETE FROM mycelium.events" + ROW, row.persistenceId(), row.sequenceNr());
  }

  @Override
  public void overwrite(StoredRow row) {
    cql.rows(
        "UPDATE mycelium.events SET previous = ?, digest = ?, encoded = ?" + ROW,
        ByteBuffer.wrap(row.previous()),
        ByteBuffer.wrap(row.digest()),
        ByteBuffer.wrap(row.bytes()),
        row.persistenceId(),
        row.sequenceNr());
  }

  CassandraStore store() {
    return store;
  }

  @Override
  public void close() {
    store.close();
    cql.close();
  }

  int pagesOfFirstBucket() {
    return cql.rows("SELECT first FROM mycelium.feed WHERE bucket = 0").size();
  }
}
