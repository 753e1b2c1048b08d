package io.mycelium.machine.journal;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.audit.proof.CheckpointFile;
import io.mycelium.machine.identity.FleetDirectory;
import io.mycelium.machine.settings.NodeFolders;
import io.mycelium.persistence.MemoryRecords;
import io.mycelium.persistence.RollbackGuard;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.security.SecureRandom;
import java.time.Instant;
import java.time.InstantSource;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class JournalLossTest {
  @Test
  void storeWithoutAGuard_isRolledBack_ifANodeHasSignedEventsSinceItsLastHoldBegan(
      @TempDir Path root) throws IOException {
    SecureRandom random = new SecureRandom();
    FleetDirectory fleet = FleetDirectory.openOrFound(root, InstantSource.system(), random);
    fleet.admit("node-1", InstantSource.system(), random);
    MemoryRecords store = new MemoryRecords();
    String entry = "{\"id\": \"%s\"}".formatted(fleet.identity("node-1").nodeId());
    assertThat(store.swap(RecordCopies.ROSTER, "node-1", "", entry)).isTrue();
    Path checkpoints = Files.createFile(CheckpointFile.filesOf(fleet.node("node-1")).getFirst());
    assertThat(JournalLoss.isRolledBack(fleet, store, null)).as("a restored machine").isFalse();

    Files.createFile(new NodeFolders(fleet.node("node-1")).seenReleases());
    assertThat(JournalLoss.isRolledBack(fleet, store, null)).isTrue();

    RestoreHold hold = new RestoreHold(store);
    hold.begin();
    MemoryRecords copy = new MemoryRecords();
    RecordCopies.copy(store, copy);
    assertThat(new RestoreHold(copy).end()).as("the copy was held").isTrue();
    assertThat(hold.end()).isTrue();
    Instant began = hold.began().orElseThrow();
    SoftAssertions softly = new SoftAssertions();

    Files.setLastModifiedTime(checkpoints, FileTime.from(began.plusSeconds(5)));
    softly.assertThat(JournalLoss.isRolledBack(fleet, store, null)).isTrue();
    softly.assertThat(JournalLoss.isRolledBack(fleet, copy, null)).as("an old copy").isTrue();

    Files.setLastModifiedTime(checkpoints, FileTime.from(began.minusSeconds(5)));
    softly.assertThat(JournalLoss.isRolledBack(fleet, store, null)).as("late").isFalse();
    softly.assertThat(JournalLoss.isRolledBack(fleet, copy, null)).as("a new copy").isFalse();
    JournalLoss.announce(copy, 7);
    softly.assertThat(JournalLoss.isRolledBack(fleet, copy, null)).isTrue();
    softly.assertAll();
  }

  @Test
  void lostEvent_holdsAgain_onlyIfItWasSeenAfterTheLastHoldBegan(@TempDir Path root)
      throws IOException {
    SecureRandom random = new SecureRandom();
    FleetDirectory fleet = FleetDirectory.openOrFound(root, InstantSource.system(), random);
    fleet.admit("node-1", InstantSource.system(), random);
    Path seen = Files.writeString(new NodeFolders(fleet.node("node-1")).seenEvent(), "99 ");
    MemoryRecords store = new MemoryRecords();
    String entry = "{\"id\": \"%s\"}".formatted(fleet.identity("node-1").nodeId());
    assertThat(store.swap(RecordCopies.ROSTER, "node-1", "", entry)).isTrue();
    assertThat(JournalLoss.isRolledBack(fleet, store, new EmptyStore())).isTrue();

    RestoreHold hold = new RestoreHold(store);
    hold.begin();
    assertThat(hold.end()).isTrue();
    Instant began = hold.began().orElseThrow();
    Files.setLastModifiedTime(seen, FileTime.from(began.minusSeconds(5)));
    assertThat(JournalLoss.isRolledBack(fleet, store, new EmptyStore())).as("late").isFalse();

    Files.setLastModifiedTime(seen, FileTime.from(began.plusSeconds(5)));
    assertThat(JournalLoss.isRolledBack(fleet, store, new EmptyStore())).isTrue();
    MemoryRecords copy = new MemoryRecords();
    RecordCopies.copy(store, copy);
    assertThat(JournalLoss.isRolledBack(fleet, copy, new EmptyStore())).as("an old copy").isTrue();
  }

  /** The guard of a store without events. */
  private static final class EmptyStore implements RollbackGuard {
    private Mark demanded = Mark.START;

    @Override
    public Mark mark() {
      return demanded;
    }

    @Override
    public void demand(Mark mark) {
      demanded = mark;
    }

    @Override
    public boolean advance() {
      return demanded.equals(Mark.START);
    }
  }
}
