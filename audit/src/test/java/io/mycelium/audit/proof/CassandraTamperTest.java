package io.mycelium.audit.proof;

import io.mycelium.persistence.JournalStore;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;

@Tag("cassandra")
final class CassandraTamperTest extends TamperContract {
  private final CassandraLog cassandra = new CassandraLog();

  @AfterEach
  void close() {
    cassandra.close();
  }

  @Override
  JournalStore emptyStore() {
    return cassandra.store();
  }

  @Override
  Tampering tampering() {
    return cassandra;
  }
}
