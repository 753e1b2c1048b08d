package io.mycelium.runtime.exec;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.distribution.bundle.Program;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The script of a shell outlives a command that the node stops, and its logs are kept. */
@Tag("long-work")
final class StoppedCommandTest {
  @AutoClose private final ProgramFixture node;

  StoppedCommandTest(@TempDir Path root) throws IOException {
    node = new ProgramFixture(root, ProgramSettings.Mode.REQUIRED);
    node.operation = Program.EXEC;
    node.supervise(Duration.ZERO, Duration.ofHours(1));
  }

  private ProgramFixture.Attempt run(String command, int status) throws IOException {
    return node.run(
        "trap : TERM; sh -c 'sleep 0.3; echo begun >&2; %s'; echo why >$MYCELIUM_OUTPUTS/log; exit %d"
            .formatted(command, status));
  }

  @Test
  void command_aboveItsMemory_leavesItsLog() throws IOException {
    ProgramFixture.Attempt attempt = run("head -c 200M /dev/zero | tail | sleep 600", 137);

    assertThat(attempt.text()).contains("[memory-limit]");
    assertThat(attempt.folders().outputFiles()).containsOnlyKeys("log");
  }

  @Test
  void command_thatIsCancelled_leavesItsLog() throws IOException {
    ProgramFixture.Attempt attempt = run("exec sleep 600", 143).whenLogged("begun");
    attempt.running().cancel();

    assertThat(attempt.text()).isEqualTo("cancelled");
    assertThat(attempt.folders().outputFiles()).containsOnlyKeys("log");
  }

  @Test
  void command_thatSucceedsWhileItIsCancelled_leavesNoOutputs() throws IOException {
    ProgramFixture.Attempt attempt = run("exec sleep 600", 0).whenLogged("begun");
    attempt.running().cancel();

    assertThat(attempt.text()).isEqualTo("cancelled");
    assertThat(attempt.folders().outputFiles()).isEmpty();
  }
}
