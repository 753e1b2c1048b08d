package io.mycelium.persistence.cassandra;

import static io.mycelium.persistence.StoreContract.events;
import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.persistence.JournalSettings;
import io.mycelium.persistence.JournalStore;
import io.mycelium.persistence.StoredRow;
import io.mycelium.persistence.plugin.JournalStores;
import io.mycelium.runtime.event.Openness;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The reads of a client, as the server counts them. */
@Tag("cassandra")
final class CassandraCountsTest {
  private static final int APPENDS = 100;

  @TempDir private Path directory;
  private String address;
  private JournalStore store;
  private Cql cql;

  @BeforeEach
  void start() {
    address = CassandraServer.shared().newJournal();
    CassandraServer.settings(address).write(directory.resolve("connection"));
    store = client();
    cql = CassandraServer.cql(address);
  }

  @AfterEach
  void stop() {
    store.close();
    cql.close();
  }

  private JournalStore client() {
    return JournalStores.open(
        new JournalSettings(directory.resolve("connection"), Duration.ofSeconds(30), 1, 100, 100));
  }

  private long reads(String table) {
    return cql.rows(
            "SELECT count FROM system_views.coordinator_read_latency"
                + " WHERE keyspace_name = ? AND table_name = ?",
            CassandraServer.settings(address).address().keyspace(),
            table)
        .getFirst()
        .getLong("count");
  }

  private static void open(JournalStore client, String id) {
    client.events().append(events(id, 1, 1, "first"), Openness.OPENED).join();
  }

  @Test
  void appends_ofTheOnlyWriter_readNoHead_unlessItPaused() {
    open(store, "first");
    long before = reads("feed");

    for (int i = 0; i < APPENDS; i++) {
      open(store, "Task|" + i);
    }

    assertThat(reads("feed") - before).isLessThan(APPENDS / 10);
  }

  @Test
  void append_afterAPageOfAnotherWriter_followsIt() {
    try (JournalStore other = client()) {
      open(other, "a");
      open(store, "b");
      other.events().append(events("c", 1, 3, "other"), Openness.UNCHANGED).join();
      open(store, "d");
    }

    assertThat(store.reader().eventsAfter(0, 10))
        .extracting(StoredRow::persistenceId)
        .containsExactly("a", "b", "c", "c", "c", "d");
  }

  @Test
  void openEntities_ofSeveralTypes_takeOneReadOfEachShard() {
    List.of("Item|a", "Job|b", "Other|c", "Resident|d", "Service|e", "Task|f")
        .forEach(id -> open(store, id));
    long before = reads("open_entities");

    assertThat(store.reader().allOpenIds(new TreeSet<>(List.of("Job|", "Resident|", "Service|"))))
        .containsExactly("Job|b", "Resident|d", "Service|e");

    assertThat(reads("open_entities") - before).isEqualTo(16);
  }
}
