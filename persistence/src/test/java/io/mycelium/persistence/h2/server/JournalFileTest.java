package io.mycelium.persistence.h2.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.mycelium.persistence.JournalReader;
import io.mycelium.persistence.h2.H2Reader;
import io.mycelium.persistence.h2.Ledgers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.locks.Lock;
import org.h2.engine.SessionLocal;
import org.h2.jdbc.JdbcConnection;
import org.h2.mvstore.DataUtils;
import org.h2.mvstore.MVStore;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The journal's file: its size, and what a failed or interrupted write leaves of it. */
@Tag("slow")
class JournalFileTest {
  private static final int HEADER_BYTES = 8192;

  @TempDir private Path directory;

  @Test
  void check_afterTheServerHasStopped_needsTheWarden() {
    JournalServer server = JournalServer.start(directory, 0);
    try (JournalReader reader = H2Reader.open(server.connectionFile())) {
      server.close();

      assertThatThrownBy(reader::check).hasFieldOrPropertyWithValue("needsWarden", true);
    }
  }

  @Test
  void journal_afterAWriteFailedForLackOfSpace_saysSoAndIsReopened() throws SQLException {
    try (JournalServer server = JournalServer.start(directory, 0);
        JournalReader reader = H2Reader.open(server.connectionFile());
        Ledgers ledgers = new Ledgers(Ledgers.h2(server.connectionFile()))) {
      ledgers.enter(ledgers.open("Ledger|a"), 41L).toCompletableFuture().join();
      assertThat(reader.eventsAfter(0, 9)).hasSize(1);
      Lock noReopening = server.keeper().maintenance();
      noReopening.lock();
      try {
        failAWrite();
        // The first check has an open session, and the second a new one.
        for (int check = 0; check < 2; check++) {
          assertThatThrownBy(reader::check)
              .hasMessageStartingWith("no space for the journal")
              .hasMessageEndingWith("once the disk has free space")
              .hasFieldOrPropertyWithValue("needsWarden", false);
        }
        assertThatThrownBy(() -> server.backup(directory.resolve("backup.zip")))
            .hasMessageContaining("no space for the journal");
      } finally {
        noReopening.unlock();
      }

      // The writer checks its session only after 500 ms without use, and reopening can be faster.
      await()
          .pollDelay(Duration.ofSeconds(1))
          .atMost(Duration.ofSeconds(20))
          .ignoreExceptions()
          .untilAsserted(reader::check);
      assertThat(ledgers.enter(ledgers.open("Ledger|a"), 1L).toCompletableFuture().join().sum())
          .isEqualTo(42);
      assertThat(reader.eventsAfter(0, 9)).hasSize(2);
    }
  }

  private void failAWrite() throws SQLException {
    MVStore store;
    try (Connection connection = connect(directory)) {
      store = storeOf(connection);
    }
    Runnable write =
        () -> {
          throw DataUtils.newMVStoreException(
              DataUtils.ERROR_WRITING_FAILED, "failed", new IOException("No space left on device"));
        };
    assertThatThrownBy(() -> store.executeFilestoreOperation(write)).isNotNull();
  }

  @Test
  void file_afterManySmallCommits_isCompactedToASmallMultipleOfItsContent() throws Exception {
    int rows = 3_000;
    Path file = directory.resolve(JournalDatabase.DATA_FILE);
    try (OpenJournal journal = OpenJournal.open(directory, Secrets.in(directory));
        Connection connection = connect(directory)) {
      MVStore store = storeOf(connection);
      for (int row = 0; row < rows; row++) {
        insert(connection, row);
        store.commit();
      }
      assertThat(Files.size(file)).isGreaterThan(24L << 20);
      for (int step = 0; step < 40; step++) {
        var _ = journal.compaction().step();
      }
      assertThat(Files.size(file)).isLessThan(12L << 20);
    }
    assertThat(count(directory)).isEqualTo(rows);
  }

  @Test
  void dropCache_freesThePages_andKeepsTheLimit() throws Exception {
    int rows = 3_000;
    try (OpenJournal journal = OpenJournal.open(directory, Secrets.in(directory));
        Connection connection = connect(directory)) {
      MVStore store = storeOf(connection);
      for (int row = 0; row < rows; row++) {
        insert(connection, row);
      }
      journal.force().force();
      int limit = store.getFileStore().getCacheSize();
      assertThat(store.getFileStore().getCacheSizeUsed()).isPositive();

      journal.dropCache();

      assertThat(store.getFileStore().getCacheSizeUsed()).isZero();
      assertThat(store.getFileStore().getCacheSize()).isEqualTo(limit);
      insert(connection, rows);
    }
    assertThat(count(directory)).isEqualTo(rows + 1);
  }

  @Test
  void file_underLoad_staysWithinASmallMultipleOfItsContent() throws Exception {
    int rows = 3_000;
    try (OpenJournal journal = OpenJournal.open(directory, Secrets.in(directory));
        Connection connection = connect(directory)) {
      MVStore store = storeOf(connection);
      for (int row = 1; row <= rows; row++) {
        insert(connection, row);
        store.commit();
        if (row % 50 == 0) {
          journal.force().force();
          assertThat(journal.compaction().step()).isTrue();
        }
      }
      assertThat(Files.size(directory.resolve(JournalDatabase.DATA_FILE))).isLessThan(16L << 20);
    }
    assertThat(count(directory)).isEqualTo(rows);
  }

  @Test
  void force_reachesTheDiskExactlyIfSomethingWasWritten() throws SQLException {
    try (OpenJournal journal = OpenJournal.open(directory, Secrets.in(directory));
        Connection connection = connect(directory)) {
      GroupForce force = journal.force();
      force.force();
      long before = force.counts().performed();
      force.force();
      assertThat(force.counts().performed()).isEqualTo(before);

      insert(connection, 1);
      storeOf(connection).commit();
      force.force();
      insert(connection, 2);
      force.force();
      assertThat(force.counts().performed()).isEqualTo(before + 2);
    }
  }

  @Test
  void forcedCommits_whenPowerFailsDuringTheNextWrite_areAllRecovered() throws Exception {
    Path home = Files.createDirectory(directory.resolve("journal"));
    Path file = home.resolve(JournalDatabase.DATA_FILE);
    try (OpenJournal journal = OpenJournal.open(home, Secrets.in(home));
        Connection connection = connect(home)) {
      for (int row = 0; row < 160; row++) {
        byte[] forced = row < 150 ? new byte[0] : Files.readAllBytes(file);
        insert(connection, row);
        journal.force().force();
        if (forced.length > 0) {
          byte[] next = Files.readAllBytes(file);
          for (byte[] image : List.of(withHeader(forced, next), withHeader(next, forced))) {
            assertThat(countAfterRecovery(home, image)).isBetween(row, row + 1);
          }
        }
      }
    }
  }

  private static byte[] withHeader(byte[] chunks, byte[] header) {
    byte[] image = Arrays.copyOf(chunks, chunks.length);
    System.arraycopy(header, 0, image, 0, HEADER_BYTES);
    return image;
  }

  private int countAfterRecovery(Path home, byte[] image) throws IOException, SQLException {
    Path copy = Files.createTempDirectory(directory, "image");
    Files.copy(home.resolve(Secrets.ADMINISTRATOR_FILE), copy.resolve(Secrets.ADMINISTRATOR_FILE));
    Files.write(copy.resolve(JournalDatabase.DATA_FILE), image);
    return count(copy);
  }

  private static int count(Path home) throws SQLException {
    try (var _ = OpenJournal.open(home, Secrets.in(home));
        Connection connection = connect(home);
        Statement statement = connection.createStatement();
        ResultSet count =
            statement.executeQuery("SELECT SUM(LENGTH(ENCODED)) / 300 FROM JOURNAL.SNAPSHOTS")) {
      return count.next() ? count.getInt(1) : 0;
    }
  }

  private static void insert(Connection connection, int row) throws SQLException {
    try (PreparedStatement insert =
        connection.prepareStatement("INSERT INTO JOURNAL.SNAPSHOTS VALUES (?, 1, 0, 0, '', ?)")) {
      insert.setString(1, Integer.toHexString(Integer.reverse(row)));
      insert.setBytes(2, new byte[300]);
      insert.executeUpdate();
    }
  }

  private static MVStore storeOf(Connection connection) throws SQLException {
    SessionLocal session = (SessionLocal) connection.unwrap(JdbcConnection.class).getSession();
    return session.getDatabase().getStore().getMvStore();
  }

  private static Connection connect(Path home) throws SQLException {
    return JournalDatabase.open(home, Secrets.in(home));
  }
}
