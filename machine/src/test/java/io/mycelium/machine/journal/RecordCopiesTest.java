package io.mycelium.machine.journal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mycelium.machine.backup.FleetRestore;
import io.mycelium.persistence.JournalStore;
import io.mycelium.persistence.SharedRecords;
import io.mycelium.persistence.h2.server.JournalServer;
import io.mycelium.persistence.plugin.JournalStores;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class RecordCopiesTest {
  private static final String WORKER = "{\"worker\":true}";
  private static final String MEMBER = "{\"name\":\"node-1\",\"id\":\"a1\"}";

  @Test
  void records_inAJournalOfTheFirstRelease_canBeWrittenAndOutlastARestart(@TempDir Path temp) {
    Path root = temp.resolve("fleet");
    var _ = FleetRestore.into(Path.of("../compatibility/0.1.0/fleet.backup"), root, _ -> {});

    try (FleetStore store = FleetStore.open(root)) {
      assertThat(store.records().swap(RecordCopies.ROSTER, "worker-1", "", WORKER)).isTrue();
    }

    try (FleetStore store = FleetStore.open(root)) {
      assertThat(store.records().get(RecordCopies.ROSTER, "worker-1")).isEqualTo(WORKER);
    }
  }

  @Test
  void copy_repeatedAfterChanges_hasTheWorkersAndTokensOfNow_andNoMember(@TempDir Path temp) {
    try (JournalServer one = JournalServer.start(temp.resolve("one"), 0);
        JournalServer other = JournalServer.start(temp.resolve("other"), 0);
        JournalStore from = JournalStores.open(one.connectionFile());
        JournalStore to = JournalStores.open(other.connectionFile())) {
      SharedRecords source = from.records();
      source.swap(RecordCopies.ROSTER, "node-1", "", MEMBER);
      source.swap(RecordCopies.ROSTER, "worker-1", "", WORKER);
      source.swap(RecordCopies.JOIN_TOKENS, "revoked", "", "unused");
      source.swap(RecordCopies.JOIN_TOKENS, "kept", "", "unused");
      RecordCopies.copy(source, to.records());
      source.swap(RecordCopies.JOIN_TOKENS, "revoked", "unused", "");
      source.swap(RecordCopies.JOIN_TOKENS, "kept", "unused", "used");

      RecordCopies.copy(source, to.records());

      assertThat(to.records().all(RecordCopies.ROSTER)).isEqualTo(Map.of("worker-1", WORKER));
      assertThat(to.records().all(RecordCopies.JOIN_TOKENS)).isEqualTo(Map.of("kept", "used"));

      assertThat(RecordCopies.members(to.records())).isEqualTo(Map.of("a1", "node-1"));

      // Cassandra would keep a deleted name from the promoted worker for days.
      source.swap(RecordCopies.ROSTER, "worker-1", WORKER, "{}");
      assertThatThrownBy(() -> RecordCopies.copy(source, to.records()))
          .hasMessageContainingAll("worker-1", "empty keyspace");
    }
  }
}
