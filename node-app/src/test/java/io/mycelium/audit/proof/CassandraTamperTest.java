package io.mycelium.audit.proof;

import io.mycelium.persistence.JournalSettings;
import io.mycelium.persistence.JournalStore;
import io.mycelium.persistence.StoredRow;
import io.mycelium.persistence.cassandra.CassandraServer;
import io.mycelium.persistence.cassandra.CassandraStore;
import io.mycelium.persistence.cassandra.Cql;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;

@Tag("cassandra")
final class CassandraTamperTest extends TamperContract implements Tampering {
  private static final String ROW = " WHERE id = ? AND bucket = 0 AND sequence_nr = ? IF EXISTS";

  private final String address = CassandraServer.shared().newJournal();
  private final Cql cql = CassandraServer.cql(address);
  private final JournalStore store =
      new CassandraStore(
          CassandraServer.settings(address), JournalSettings.defaults(Path.of("unused")));

  @AfterEach
  void close() {
    store.close();
    cql.close();
  }

  @Override
  JournalStore emptyStore() {
    return store;
  }

  @Override
  Tampering tampering() {
    return this;
  }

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
}
