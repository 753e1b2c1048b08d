package io.mycelium.node.proof;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.api.NodeId;
import io.mycelium.audit.proof.SealEvent.Seal;
import io.mycelium.distribution.cache.FreeSpace;
import io.mycelium.distribution.download.Progress;
import io.mycelium.distribution.file.FileClaims;
import io.mycelium.distribution.file.FileFolder;
import io.mycelium.distribution.file.FileLimits;
import io.mycelium.distribution.file.FileLinks;
import io.mycelium.distribution.file.FileStore;
import io.mycelium.distribution.file.FileStoreException;
import io.mycelium.distribution.file.StoredFile;
import io.mycelium.machine.settings.RetentionSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class SealedFileKeeperTest {
  @Test
  void nodeWithoutACopy_leavesTheLinkOfItsMachineForBackups(@TempDir Path machine)
      throws IOException {
    SealedFileKeeper holder = keeper(machine, "node-1");
    SealedFileKeeper third = keeper(machine, "node-3");
    StoredFile file = holder.own().add(Files.writeString(machine.resolve("draft"), "events"));
    byte[] none = new byte[0];
    Seal seal = new Seal(file.digest(), file.sizeBytes(), 0, 1, 1, none, Instant.EPOCH, none, none);

    for (SealedFileKeeper node : List.of(holder, third)) {
      node.tend(seal);
    }

    assertThat(machine.resolve("archive").resolve(seal.name())).hasContent("events");
    assertThat(third.own().has(file)).isFalse();
  }

  private static SealedFileKeeper keeper(Path machine, String node) {
    FileLimits limits = new FileLimits(1 << 30, 0, Duration.ofDays(1), Duration.ZERO);
    FileFolder own =
        new FileFolder(
            machine.resolve(node), limits, FreeSpace.ofFileSystem(), InstantSource.system());
    return new SealedFileKeeper(
        machine.resolve("archive"),
        machine.resolve("draft"),
        own,
        new TwoHolders(own),
        () -> new RetentionSettings(Duration.ofDays(90), Optional.empty()));
  }

  /** A fleet in which two nodes have every file. */
  record TwoHolders(FileFolder own, BooleanSupplier reachable, BooleanSupplier members)
      implements FileStore {
    TwoHolders(FileFolder own) {
      this(own, () -> true, () -> true);
    }

    @Override
    public boolean isAbsent(StoredFile file) {
      return !reachable.getAsBoolean() && !members.getAsBoolean();
    }

    @Override
    public StoredFile add(Path file) {
      return own.add(file);
    }

    @Override
    public FileLinks links() {
      return own.links();
    }

    @Override
    public FileClaims claims() {
      return own.claims();
    }

    @Override
    public void keep(Collection<StoredFile> files) {}

    @Override
    public Path fetch(StoredFile file, Progress progress) {
      return own.open(file.digest())
          .orElseThrow(
              () -> new FileStoreException(FileStoreException.Reason.ABSENT, "no node has it"));
    }

    @Override
    public Map<NodeId, Long> holders(Collection<StoredFile> files) {
      return reachable.getAsBoolean()
          ? Map.of(new NodeId("1".repeat(64)), 1L, new NodeId("2".repeat(64)), 1L)
          : Map.of();
    }
  }
}
