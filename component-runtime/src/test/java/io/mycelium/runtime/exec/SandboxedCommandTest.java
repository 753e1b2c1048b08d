package io.mycelium.runtime.exec;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class SandboxedCommandTest {
  @Test
  void output_endsAtTheMarker_whereverAReadSplitsIt() throws IOException {
    for (int length = 8_175; length <= 8_195; length++) {
      String output = "x".repeat(length) + "~e~end";
      Process sandbox = new ProcessBuilder("printf", "%s", output + "~end137").start();
      var _ = sandbox.onExit().join();

      SandboxedCommand command =
          new SandboxedCommand(sandbox, new CompletableFuture<>(), "~end", () -> {});

      assertThat(command.getInputStream().readAllBytes()).asString(UTF_8).isEqualTo(output);
      assertThat(command.exitValue()).isEqualTo(137);
    }
  }

  @Test
  void output_ofASandboxThatEnds_isWhole() throws IOException {
    Process sandbox = new ProcessBuilder("sh", "-c", "printf a~en; exit 4").start();

    SandboxedCommand command =
        new SandboxedCommand(
            sandbox, sandbox.onExit().thenApply(Process::exitValue), "~end", () -> {});

    assertThat(command.getInputStream().readAllBytes()).asString(UTF_8).isEqualTo("a~en");
    assertThat(command.waitFor()).isEqualTo(4);
    assertThat(command.hasLeftSandboxIdle()).isFalse();
  }
}
