package io.mycelium.machine.journal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mycelium.actors.event.AuditSerializer;
import io.mycelium.actors.event.Audited;
import io.mycelium.actors.event.Cause;
import io.mycelium.actors.event.Envelope;
import io.mycelium.actors.event.HybridTime;
import io.mycelium.actors.event.Payload;
import io.mycelium.persistence.JournalSettings;
import io.mycelium.persistence.JournalStore;
import io.mycelium.persistence.NewEvent;
import io.mycelium.persistence.cassandra.CassandraServer;
import io.mycelium.persistence.cassandra.CassandraSettings;
import io.mycelium.persistence.cassandra.CassandraStore;
import io.mycelium.runtime.event.Openness;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("cassandra")
final class CassandraBackupTest {
  @Test
  void backup_duringWhichArchivingBegins_isRefusedAndCanBeRepeated(@TempDir Path temp) {
    CassandraSettings settings = CassandraServer.settings(CassandraServer.shared().newJournal());
    Path scratch = temp.resolve("scratch");
    Path file = temp.resolve("backup");
    try (JournalStore store = new CassandraStore(settings, JournalSettings.defaults(file))) {
      append(store, "Task|a");

      assertThatThrownBy(
              () -> RemoteBackup.write(settings, scratch, file, _ -> append(store, "Archive|log")))
          .hasMessageContaining("'journal archive' ran during the backup");
      assertThat(temp).isEmptyDirectory();

      assertThat(RemoteBackup.write(settings, scratch, file, _ -> {})).isNotEmptyFile();
    }
  }

  @Test
  void holds_inCassandra_dependOnNoClock(@TempDir Path temp) throws IOException {
    CassandraSettings settings = CassandraServer.settings(CassandraServer.shared().newJournal());
    JournalSettings limits = JournalSettings.defaults(temp.resolve("connection"));

    try (JournalStore store = new CassandraStore(settings, limits)) {
      JournalLossTest.checkHolds(
          temp.resolve("fleet"), store.records(), store.guard().orElse(null));
    }
  }

  private static void append(JournalStore store, String id) {
    Payload payload = new Payload("test.noted", 1, new byte[0]);
    Envelope first =
        Audited.empty(id, "").seal(payload, new HybridTime(1, 0), 1, Cause.of("test", "note"));
    NewEvent event = NewEvent.sealed(first, new AuditSerializer().manifest(first));
    store.events().append(List.of(event), Openness.UNCHANGED).join();
  }
}
