package io.mycelium.audit.proof;

import io.mycelium.persistence.JournalStore;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;

@Tag("postgresql-fleets")
final class PostgresSealingTest extends SealingContract {
  private final PostgresLog postgres = new PostgresLog();

  @AfterEach
  void close() {
    postgres.close();
  }

  @Override
  JournalStore emptyStore() {
    return postgres.store();
  }

  @Override
  Tampering tampering() {
    return postgres;
  }

  @Override
  int eventsOfRound() {
    return 2_100;
  }
}
