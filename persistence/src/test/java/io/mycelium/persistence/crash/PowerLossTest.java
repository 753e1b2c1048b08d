package io.mycelium.persistence.crash;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mycelium.distribution.cache.FreeSpace;
import io.mycelium.distribution.file.FileCopy;
import io.mycelium.distribution.file.FileFolder;
import io.mycelium.distribution.file.FileLimits;
import io.mycelium.distribution.file.InlineFiles;
import io.mycelium.distribution.file.StoredFile;
import io.mycelium.persistence.h2.Ledgers;
import io.mycelium.persistence.h2.server.JournalServer;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("disks")
class PowerLossTest {
  private static final Duration PATIENCE = Duration.ofMinutes(2);
  private static final int ENOUGH = 500;

  @TempDir private Path directory;

  @Test
  void acknowledgedEvents_afterPowerLoss_areAllStored() throws IOException {
    try (CutDisk disk = disk()) {
      loseAndCompare(disk);
    }
  }

  /** A few files are forced one by one, and many together. */
  @ParameterizedTest
  @ValueSource(ints = {3, 2_000})
  void storedFiles_afterPowerLoss_areAllSound(int count) throws IOException {
    List<byte[]> contents =
        IntStream.range(0, count)
            .mapToObj(i -> ByteBuffer.allocate(4096).putInt(i).array())
            .toList();
    try (CutDisk disk = disk()) {
      List<StoredFile> stored =
          InlineFiles.store(folderOn(disk), contents, file -> new FileCopy(file, 1_000, null));
      disk.cut();
      disk.restart();
      FileFolder folder = folderOn(disk);
      assertThat(stored)
          .hasSize(count)
          .allMatch(file -> folder.verify(file.digest()))
          .allMatch(file -> folder.find(file.digest()).orElseThrow().keptAtMs() == 1_000);
    }
  }

  private static FileFolder folderOn(CutDisk disk) {
    FileLimits limits = new FileLimits(1 << 30, 0, Duration.ofDays(1), Duration.ZERO);
    return new FileFolder(
        disk.directory().resolve("files"),
        limits,
        FreeSpace.ofFileSystem(),
        InstantSource.system());
  }

  private CutDisk disk() throws IOException {
    CutDisk.Made made = CutDisk.create(directory);
    assertThat(made.disk())
        .as("cutting the power needs root, ext4 and a loop device: %s", made.obstacle())
        .isPresent();
    return made.disk().orElseThrow();
  }

  private static void loseAndCompare(CutDisk disk) {
    Path journal = disk.directory().resolve("journal");
    Path connectionFile = journal.resolve(JournalServer.CONNECTION_FILE);
    Acknowledged acknowledged = new Acknowledged();
    Acknowledged promised;
    try (ChildProcess server = ServerProcess.start(journal);
        Ledgers ledgers = new Ledgers(Ledgers.h2(connectionFile));
        Load load = new Load(ledgers, acknowledged::add)) {
      load.start();
      await().atMost(PATIENCE).until(() -> acknowledged.count() >= ENOUGH);
      // A file system answers a sync that it no longer carries out while it is being shut down; a
      // disk without power answers nothing. So only what was told before counts.
      promised = acknowledged.soFar();
      disk.cut();
      server.kill();
    }
    disk.restart();
    try (ChildProcess successor = ServerProcess.start(journal)) {
      promised.assertAllStored(connectionFile);
      successor.kill();
    }
  }
}
