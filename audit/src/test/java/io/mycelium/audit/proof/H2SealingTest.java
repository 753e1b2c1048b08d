package io.mycelium.audit.proof;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.actors.keyvalue.KeyValueActor;
import io.mycelium.persistence.JournalStore;
import io.mycelium.persistence.StoredRow;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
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

  @Test
  void rarePrefix_isFoundAcrossWindowsAndGaps(@TempDir Path folder) {
    SignedLog log = new SignedLog(h2.store(), folder);
    for (String task : List.of("a", "b", "c")) {
      log.run(task);
      log.write(STORE, KeyValueActor.EVENTS, puts(1, 2));
      long next = h2.store().reader().lastIndex() + 9_996;
      h2.execute("ALTER TABLE JOURNAL.EVENTS ALTER COLUMN ORDERING RESTART WITH " + next);
    }
    List<StoredRow> tasks = log.feed().stream().filter(TaskRows::isTask).toList();

    for (int limit = 1; limit <= 10; limit++) {
      assertThat(h2.store().reader().eventsAfter(0, TaskRows.PREFIX, limit))
          .isEqualTo(tasks.subList(0, Math.min(limit, 9)));
    }
  }

  @Override
  int eventsOfRound() {
    return 2_100;
  }
}
