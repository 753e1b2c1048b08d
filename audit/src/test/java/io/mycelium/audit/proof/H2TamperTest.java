package io.mycelium.audit.proof;

import io.mycelium.persistence.JournalStore;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;

final class H2TamperTest extends TamperContract {
  private static H2Log h2;

  @BeforeAll
  static void start(@TempDir Path directory) {
    h2 = new H2Log(directory);
  }

  @AfterAll
  static void stop() {
    h2.close();
  }

  @Override
  JournalStore emptyStore() {
    h2.clear();
    return h2.store();
  }

  @Override
  Tampering tampering() {
    return h2;
  }
}
