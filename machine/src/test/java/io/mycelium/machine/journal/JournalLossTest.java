package io.mycelium.machine.journal;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.audit.proof.CheckpointFile;
import io.mycelium.machine.identity.FleetDirectory;
import io.mycelium.machine.settings.NodeFolders;
import io.mycelium.persistence.MemoryRecords;
import io.mycelium.persistence.RollbackGuard;
import io.mycelium.persistence.SharedRecords;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.security.SecureRandom;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.function.Predicate;
import org.assertj.core.api.SoftAssertions;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class JournalLossTest {
  @Test
  void storeWithoutAGuard_isRolledBack_ifANodeHasRunSinceItsLastHoldBegan(@TempDir Path root)
      throws IOException {
    checkHolds(root, new MemoryRecords(), null);
  }

  @Test
  void lostEvent_holdsAgain_onlyIfANodeHasRunSinceTheLastHoldBegan(@TempDir Path root)
      throws IOException {
    checkHolds(root, new MemoryRecords(), new EmptyStore());
  }

  /** The contract of holds, for the records of any store. */
  static void checkHolds(Path root, SharedRecords store, @Nullable RollbackGuard guard)
      throws IOException {
    SecureRandom random = new SecureRandom();
    FleetDirectory fleet = FleetDirectory.openOrFound(root, InstantSource.system(), random);
    fleet.admit("node-1", InstantSource.system(), random);
    String entry = "{\"id\": \"%s\"}".formatted(fleet.identity("node-1").nodeId());
    assertThat(store.swap(RecordCopies.ROSTER, "node-1", "", entry)).isTrue();
    Predicate<SharedRecords> isRolledBack = each -> JournalLoss.isRolledBack(fleet, each, guard);
    Path checkpoints = Files.createFile(CheckpointFile.filesOf(fleet.node("node-1")).getFirst());
    assertThat(isRolledBack.test(store)).as("a restored machine").isFalse();
    NodeFolders node = new NodeFolders(fleet.node("node-1"));
    Files.createFile(node.seenReleases());
    List<Path> written = List.of(checkpoints, Files.writeString(node.seenEvent(), "99 "));
    assertThat(isRolledBack.test(store)).as("never held").isTrue();

    RestoreHold hold = new RestoreHold(store);
    hold.begin();
    MemoryRecords copy = new MemoryRecords();
    RecordCopies.copy(store, copy);
    assertThat(new RestoreHold(copy).end()).as("the copy was held").isTrue();
    assertThat(hold.end()).isTrue();

    SoftAssertions softly = new SoftAssertions();
    dateFiles(written, "2100-01-01T00:00:00Z");
    softly.assertThat(isRolledBack.test(store)).as("late, with a clock ahead").isFalse();
    softly.assertThat(isRolledBack.test(copy)).as("a new copy").isFalse();
    hold.begin();
    hold.read().markSeen(fleet);
    dateFiles(written, "2000-01-01T00:00:00Z");
    softly.assertThat(isRolledBack.test(store)).as("has run, with a clock behind").isTrue();
    softly.assertThat(isRolledBack.test(copy)).as("a copy of a hold that it missed").isTrue();
    new RestoreHold(copy).begin();
    softly.assertThat(isRolledBack.test(copy)).as("held by another machine").isFalse();
    JournalLoss.announce(copy, 7);
    softly.assertThat(isRolledBack.test(copy)).as("an announced loss").isTrue();
    softly.assertAll();
  }

  private static void dateFiles(List<Path> files, String time) throws IOException {
    for (Path file : files) {
      Files.setLastModifiedTime(file, FileTime.from(Instant.parse(time)));
    }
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
