package io.mycelium.machine.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.distribution.Digest;
import io.mycelium.distribution.file.FileCopy;
import io.mycelium.distribution.file.FileFolder;
import io.mycelium.distribution.file.FileLimits;
import io.mycelium.distribution.file.InlineFiles;
import io.mycelium.fleet.operator.ProgramVersion;
import io.mycelium.machine.identity.FleetDirectory;
import io.mycelium.machine.journal.JournalSetup;
import io.mycelium.persistence.cassandra.CassandraServer;
import io.mycelium.persistence.cassandra.CassandraSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class JournalRestoreTest {
  @Test
  void accept_setsAsideWhatTheNodeKnewOfTheLostJournal_andKeepsItsData(@TempDir Path root)
      throws IOException {
    SecureRandom random = new SecureRandom();
    FleetDirectory fleet = FleetDirectory.openOrFound(root, InstantSource.system(), random);
    fleet.admit("node-1", InstantSource.system(), random);
    Path node = fleet.node("node-1");
    List<String> lost =
        List.of(
            "releases.seen",
            "witnesses",
            "checkpoints.events",
            "members.json",
            "timeline.cache",
            "references.cache",
            "erasures.applied",
            "audit.cache");
    for (String name : lost) {
      Files.writeString(node.resolve(name), "later");
    }
    Path volume =
        Files.writeString(Files.createDirectory(node.resolve("data")).resolve("volume"), "kept");
    CassandraSettings keyspace = CassandraServer.settings("cassandra://127.0.0.1:9042/restored");
    fleet.setOldestVersion(ProgramVersion.CURRENT);
    fleet.markHeld(true);

    JournalRestore.accept(fleet, keyspace);

    assertThat(fleet.oldestVersion()).hasToString("0.1.0");
    assertThat(root.resolve("fleet.json")).content().contains("\"layout\":1,");
    Path aside = ComponentArchives.list(node.resolve("before-restore")).getFirst();
    for (String name : lost) {
      assertThat(node.resolve(name)).doesNotExist();
      assertThat(aside.resolve(name)).hasContent("later");
    }
    assertThat(volume).hasContent("kept");
    assertThat(JournalSetup.current(root)).contains(keyspace);
  }

  @Test
  void accept_letsTheNodeTakeAFileWhoseErasureIsUndone(@TempDir Path root) throws IOException {
    SecureRandom random = new SecureRandom();
    FleetDirectory fleet = FleetDirectory.openOrFound(root, InstantSource.system(), random);
    fleet.admit("node-1", InstantSource.system(), random);
    FileFolder folder =
        new FileFolder(
            fleet.node("node-1").resolve("files"),
            new FileLimits(1 << 20, 0, Duration.ofDays(14), Duration.ZERO),
            _ -> 1L << 40,
            InstantSource.system());
    byte[] content = {1};
    long storedMs = folder.nowMs();
    folder.erase(Digest.of(content), storedMs + 1);

    JournalRestore.accept(fleet, CassandraServer.settings("cassandra://127.0.0.1:9042/restored"));
    InlineFiles.store(folder, List.of(content), file -> FileCopy.of(file, storedMs, storedMs));

    assertThat(folder.find(Digest.of(content))).isPresent();
  }
}
