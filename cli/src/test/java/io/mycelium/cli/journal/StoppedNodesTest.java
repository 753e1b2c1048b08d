package io.mycelium.cli.journal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mycelium.machine.identity.FleetDirectory;
import io.mycelium.machine.identity.PrivateFiles;
import io.mycelium.machine.warden.HandoverReport;
import io.mycelium.machine.warden.ProcessMark;
import io.mycelium.machine.warden.WardenState;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class StoppedNodesTest {
  @Test
  void change_waitsBeyondTheLimit_forANodeThatHandsOver(@TempDir Path temp) throws Exception {
    Path root =
        FleetDirectory.openOrFound(
                temp.resolve("fleet"), InstantSource.system(), new SecureRandom())
            .root();
    FutureTask<String> change =
        new FutureTask<>(() -> StoppedNodes.during(root, Duration.ZERO, () -> "changed"));
    Process process = new ProcessBuilder("cat").start();
    try {
      ProcessMark mark = ProcessMark.of(process.toHandle());
      var node = new WardenState.NodeState("node-1", "held", mark, null, "", 0);
      PrivateFiles.write(
          root.resolve("warden.json"),
          new WardenState(root.toString(), ProcessMark.NONE, 0, "", List.of(node)));
      new HandoverReport(mark, "copying", "").write(Files.createDirectories(node.directory(root)));

      Thread thread = Thread.ofPlatform().start(change);
      await().until(() -> change.isDone() || thread.getState() == Thread.State.WAITING);
    } finally {
      process.destroy();
    }

    assertThat(change.get()).startsWith("changed");
  }
}
