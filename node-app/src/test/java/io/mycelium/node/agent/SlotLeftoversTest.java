package io.mycelium.node.agent;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.api.ComponentId;
import io.mycelium.api.TaskId;
import io.mycelium.machine.settings.NodeFolders;
import io.mycelium.runtime.confinement.LeaseFiles;
import io.mycelium.runtime.confinement.NodeLease;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a crash leaves of slots is deleted at the next start. */
class SlotLeftoversTest {
  @Test
  void delete_removesTheFoldersOfSlots_exceptWhileAnAttemptContinues(@TempDir Path root)
      throws IOException {
    NodeFolders folders = new NodeFolders(root);
    SlotLeftovers.delete(folders, 0);
    for (Path parent : List.of(folders.processes(), folders.scratch())) {
      for (String slot : List.of("camera-1", "camera-2")) {
        Files.writeString(Files.createDirectories(parent.resolve(slot)).resolve("file"), "left");
      }
    }
    var attempt = new NodeLease.Continuing(new TaskId("t"), 1, new ComponentId("camera"), 2, 100);
    new LeaseFiles(folders.processes()).write(new NodeLease("node", 7, 0, List.of(attempt)));

    SlotLeftovers.delete(folders, 99);
    assertThat(folders.processes().toFile().list()).containsOnly("7.lease", "camera-2");
    assertThat(folders.scratch().toFile().list()).containsOnly("camera-2");

    SlotLeftovers.delete(folders, 100);
    assertThat(folders.processes().toFile().list()).containsOnly("7.lease");
    assertThat(folders.scratch()).isEmptyDirectory();
  }
}
