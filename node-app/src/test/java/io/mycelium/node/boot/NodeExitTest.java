package io.mycelium.node.boot;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.api.ComponentId;
import io.mycelium.api.TaskId;
import io.mycelium.api.Version;
import io.mycelium.machine.identity.FleetDirectory;
import io.mycelium.machine.settings.NodeFolders;
import io.mycelium.runtime.supervisor.AttemptRecord;
import io.mycelium.runtime.supervisor.ProcessId;
import io.mycelium.runtime.supervisor.SupervisedFolder;
import io.mycelium.runtime.supervisor.Supervisor;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class NodeExitTest {
  private static final String NAME = "node-1";

  private final List<String> steps = new ArrayList<>();
  private final FleetDirectory fleet;
  private final NodeExit exit;

  NodeExitTest(@TempDir Path temp) {
    SecureRandom random = new SecureRandom();
    fleet = FleetDirectory.openOrFound(temp.resolve("fleet"), InstantSource.system(), random);
    fleet.admit(NAME, InstantSource.system(), random);
    exit = new NodeExit(fleet, NAME, _ -> steps.add("halt"), () -> steps.add("leave"));
  }

  private Path secretOfAProgram() throws IOException {
    Path folder =
        Files.createDirectories(new NodeFolders(fleet.node(NAME)).attempts().resolve("t@1"));
    ProcessId gone = ProcessId.of(0);
    AttemptRecord record =
        new AttemptRecord(
            new TaskId("t"),
            1,
            "token",
            new ComponentId("demo"),
            Version.parse("1.0.0"),
            true,
            new Supervisor(gone, gone, gone, gone),
            new AttemptRecord.Marks(folder + ";", "", "", 0),
            new AttemptRecord.Resources(1, 0, 0, folder, 1, List.of(), folder, 0));
    new SupervisedFolder(folder, record).create(Map.of());
    return Files.writeString(
        Files.createDirectory(folder.resolve("secrets")).resolve("key"), "s3cret");
  }

  @Test
  void lostMember_haltsOnlyIfItHasPrograms() throws IOException {
    exit.ended("declared lost");
    Path secret = secretOfAProgram();
    exit.ended("declared lost");

    assertThat(steps).containsExactly("leave", "halt");
    assertThat(exit.held("the journal was restored").lasting()).isTrue();
    assertThat(secret).exists();
  }

  @Test
  void revokedMember_keepsNoProgram() throws IOException {
    Path secret = secretOfAProgram();
    Files.writeString(
        Files.createDirectories(fleet.revoked()).resolve(fleet.identity(NAME).nodeId()), "stolen");
    exit.ended("revoked");

    assertThat(steps).containsExactly("leave");
    assertThat(exit.held("revoked").lasting()).isTrue();
    assertThat(secret).doesNotExist();
  }
}
