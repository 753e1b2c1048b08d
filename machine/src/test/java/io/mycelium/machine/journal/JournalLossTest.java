package io.mycelium.machine.journal;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.machine.identity.FleetDirectory;
import io.mycelium.machine.settings.NodeFolders;
import io.mycelium.persistence.MemoryRecords;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.InstantSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class JournalLossTest {
  @Test
  void store_isRolledBack_ifItKnowsAMachineThatHasRun_orRecordsALoss(@TempDir Path root)
      throws IOException {
    SecureRandom random = new SecureRandom();
    FleetDirectory fleet = FleetDirectory.openOrFound(root, InstantSource.system(), random);
    fleet.admit("node-1", InstantSource.system(), random);
    MemoryRecords store = new MemoryRecords();
    var _ =
        store.swap(
            RecordCopies.ROSTER,
            "node-1",
            "",
            "{\"id\": \"%s\"}".formatted(fleet.identity("node-1").nodeId()));
    assertThat(JournalLoss.isRolledBack(fleet, store, null)).as("a restored machine").isFalse();

    Files.createFile(new NodeFolders(fleet.node("node-1")).seenReleases());
    assertThat(JournalLoss.isRolledBack(fleet, store, null)).isTrue();

    MemoryRecords copy = new MemoryRecords();
    new RestoreHold(store).begin();
    RecordCopies.copy(store, copy);
    assertThat(new RestoreHold(copy).isHeld()).isTrue();
    assertThat(JournalLoss.isRolledBack(fleet, copy, null)).as("a copy").isFalse();
    JournalLoss.announce(copy, 7);
    assertThat(JournalLoss.isRolledBack(fleet, copy, null)).isTrue();
  }
}
