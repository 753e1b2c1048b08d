package io.mycelium.runtime.exec;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.runtime.LoadedSlot;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Programs under the real bubblewrap. */
@Tag("programs")
final class SandboxTest extends ProgramContract {
  @Override
  ProgramSettings.Mode mode() {
    return ProgramSettings.Mode.REQUIRED;
  }

  @Test
  void program_seesAVisiblePath_butNotTheFleetBelowItOrOtherAttempts() throws IOException {
    Files.writeString(folder.resolve("shown"), "shown");
    Files.writeString(Files.createDirectories(folder.resolve("fleet")).resolve("key"), "key");
    var _ = node.run("touch /tmp/other; echo up >&2; exec sleep 600").whenLogged("up");
    assertThat(
            node.run(
                    "cd '%s'; cat shown; ls -A fleet; ls /tmp/other /home; echo /proc/[0-9]*"
                        .formatted(folder))
                .text())
        .isEqualTo("shown/proc/1 /proc/2\n");
  }

  @Test
  void program_writesOnlyToItsOwnFolders() throws IOException {
    assertThat(
            node.run(
                    "for d in . / /dev /dev/shm $MYCELIUM_INPUTS $MYCELIUM_SECRETS $MYCELIUM_OUTPUTS $MYCELIUM_STATE %s; do touch $d/x && echo $d; done; grep CapEff /proc/self/status"
                        .formatted(folder))
                .text()
                .lines())
        .containsExactly(
            "/dev/shm", "/mycelium/outputs", "/mycelium/state", "CapEff:\t0000000000000000");
  }

  @Test
  void program_hasTheNetworkOnlyIfItDeclaresIt() throws IOException {
    try (ServerSocket server = new ServerSocket(0, 5, InetAddress.ofLiteral("127.0.0.1"))) {
      String script =
          "import socket; socket.create_connection(('127.0.0.1', %d)); print('reached')"
              .formatted(server.getLocalPort());
      assertThat(node.start(node.load(script, "python3", "run"), "").text())
          .contains("ConnectionRefusedError");
      node.network = true;
      LoadedSlot slot = node.load(script, "python3", "run");
      assertThat(node.start(slot, "").text()).isEqualTo("reached\n");
      assertThat(slot.confinement().orElseThrow())
          .startsWith("bubblewrap sandbox with network; 64 MiB");
    }
  }

  @Test
  void variables_ofTheComponent_doNotReachBubblewrap() throws IOException {
    node.env.put("LD_DEBUG", "files");
    ProgramFixture.Attempt attempt = node.run("");
    assertThat(attempt.text()).isEmpty();
    assertThat(attempt.log()).isNotEmpty().noneMatch(line -> line.contains("bwrap"));
  }

  @Test
  void java_runsWithinTheDeclaredMemory() throws IOException {
    node.memoryBytes = 256L << 20;
    String source =
        "void main() { byte[] b = null; for (int i = 0; i < 2000; i++) b = new byte[1 << 20]; IO.println(b.length); }";
    assertThat(
            node.start(
                    node.load(
                        source,
                        "$MYCELIUM_JAVA",
                        "-XX:ActiveProcessorCount=2",
                        "--source",
                        "25",
                        "run"),
                    "")
                .text())
        .isEqualTo("1048576\n");
  }
}
