package io.mycelium.persistence.sql;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.actors.event.Envelope;
import io.mycelium.actors.event.HybridTime;
import io.mycelium.actors.event.Payload;
import io.mycelium.actors.event.StoredSnapshot;
import io.mycelium.persistence.JournalStore;
import io.mycelium.persistence.StoreContract;
import io.mycelium.persistence.StoredRow;
import io.mycelium.persistence.h2.server.JournalServer;
import io.mycelium.persistence.plugin.JournalStores;
import io.mycelium.runtime.event.Openness;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class SqlRemovalTest {
  private static final String ID = "Test|trimmed";

  private static StoredSnapshot base(long number, int state) {
    return new StoredSnapshot(
        ID,
        number,
        new Payload("test.state", 1, new byte[] {(byte) state}),
        Envelope.GENESIS,
        1,
        new HybridTime(1, 0));
  }

  @Test
  void trim_repeated_keepsTheStoredBase_sinceASaveWouldFirstDeleteIt(@TempDir Path temp) {
    try (JournalServer server = JournalServer.start(temp, 0);
        JournalStore store = JournalStores.open(server.connectionFile())) {
      store.events().append(StoreContract.events(ID, 1, 5, "first"), Openness.OPENED).join();
      store.removal().trim(base(3, 1), 3);

      store.removal().trim(base(3, 2), 2);

      assertThat(store.reader().base(ID).orElseThrow().encoded()).isEqualTo(base(3, 1).encoded());
      assertThat(store.reader().events(ID, 1, 5, 5))
          .map(StoredRow::sequenceNr)
          .containsExactly(1L, 3L, 4L, 5L);

      store.removal().trim(base(5, 3), 3);
      assertThat(store.reader().base(ID).orElseThrow().encoded()).isEqualTo(base(5, 3).encoded());
    }
  }
}
