package io.mycelium.node.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.actors.agent.runner.AttemptLogs;
import io.mycelium.api.TaskId;
import io.mycelium.machine.settings.LogSettings;
import io.mycelium.machine.settings.NodeFolders;
import io.mycelium.machine.settings.UncopiedLogs;
import io.mycelium.runtime.lifecycle.LeaseHolder;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The command line finds the logs without a copy in the folder that the node writes. */
final class UncopiedLogsTest {
  @Test
  void log_isListedUntilItIsHandedOver(@TempDir Path root) {
    NodeFolders node = new NodeFolders(root);
    UncopiedLogs uncopied = new UncopiedLogs(node);
    LogFolder folder =
        new LogFolder(
            node.attemptLogs(),
            new LogSettings(1 << 20, 1 << 20, Duration.ofDays(1)),
            InstantSource.system());
    assertThat(uncopied.all()).isEmpty();

    AttemptLogs.Log log = folder.open(new LeaseHolder(new TaskId("t"), 1));
    log.append("a line");
    assertThat(uncopied.all()).containsExactly("t@1");
    assertThat(uncopied.finished()).isEmpty();

    var _ = log.close();
    assertThat(uncopied.finished()).containsExactly("t@1");

    folder.recover((_, _) -> true);
    assertThat(uncopied.all()).isEmpty();
  }
}
