package io.mycelium.audit.proof;

import io.mycelium.persistence.JournalStore;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

final class H2SealingTest extends SealingContract {
  private H2Log h2;

  @BeforeEach
  void start(@TempDir Path directory) {
    h2 = new H2Log(directory);
  }

  @AfterEach
  void stop() {
    h2.close();
  }

  @Override
  JournalStore emptyStore() {
    return h2.store();
  }

  @Override
  Tampering tampering() {
    return h2;
  }

  @Override
  int eventsOfRound() {
    return 2_100;
  }
}
