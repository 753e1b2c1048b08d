package io.mycelium.runtime.exec;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.api.Component;
import io.mycelium.runtime.LoadedSlot;
import io.mycelium.runtime.confinement.Confinement;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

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

  private boolean hasClosedOutputs(String script) throws IOException {
    ProgramFixture.Attempt attempt = node.run(script);
    assertThat(attempt.text()).isEmpty();
    return attempt.running().hasClosedOutputs();
  }

  @Test
  void outputs_areClosed_onlyIfNoOpenFileCanHaveLeftTheSandbox() throws IOException {
    assertThat(hasClosedOutputs("echo a >$MYCELIUM_OUTPUTS/a")).isTrue();
    assertThat(
            node.run("echo up >&2; exec sleep 600").whenLogged("up").running().hasClosedOutputs())
        .isFalse();
    node.network = true;
    assertThat(hasClosedOutputs(":")).isFalse();
    node.network = false;
    assertThat(hasClosedOutputs("cd $MYCELIUM_STATE; touch a; rm a; touch -d @0 .")).isFalse();
    assertThat(hasClosedOutputs("touch $MYCELIUM_STATE/a")).isFalse();
    assertThat(hasClosedOutputs(":")).as("beside a file that may be a socket").isFalse();
  }

  @Test
  void sharedMemory_isNotTheTemporaryFolder() throws IOException {
    assertThat(node.run("seq 2 >/tmp/a; sort -r /tmp/a >/dev/shm/a; cat /tmp/a /dev/shm/a").text())
        .isEqualTo("1\n2\n2\n1\n");
  }

  @Test
  void sharedMemory_countsTowardsTheLimitOfTheDisk() throws IOException {
    assertThat(node.run("head -c 9000000 /dev/zero >/dev/shm/a; sleep 600").text())
        .contains("disk-limit");
  }

  @Test
  void settingsOfTheKernel_areReadOnly_alsoForRoot() throws IOException {
    assertThat(
            node.run(
                    "f=/proc/sys/kernel/core_pattern; test -r $f && echo r; test -w $f && echo w; :")
                .text())
        .isEqualTo("r\n");
  }

  @Test
  void filesOfEtc_areReadOnlyCopies_whoseDescriptorsAreClosed() throws IOException {
    String script =
        """
        for f in /etc/group /etc/hosts /etc/passwd; do
          grep " $f " /proc/self/mountinfo; test -w $f && echo $f
        done
        for n in 3 4 5 6 7 8 9; do test -f /proc/1/fd/$n -o -e /proc/$$/fd/$n && echo $n; done
        cat /etc/group
        """;
    assertThat(node.run(script).text()).isEqualTo(Files.readString(Path.of("/etc/group")));
  }

  @Test
  void loadedProgram_seesTheSettingsOfNewSoftware_butNothingElseOfEtc_andOutlastsItsRemoval(
      @TempDir Path etc, @TempDir Path root) throws IOException {
    Path old = Files.createDirectory(etc.resolve("fonts"));
    try (ProgramFixture other = new ProgramFixture(root, etc)) {
      LoadedSlot slot =
          other.script(
              "cd '%s'; ls; cat R/*; ls -A java/fleet; touch R/x && echo w; :".formatted(etc));
      assertThat(other.start(slot, "").text()).isEqualTo("fonts\n");

      Files.writeString(Files.createDirectory(etc.resolve("R")).resolve("Renviron"), "set\n");
      Files.writeString(Files.createDirectory(etc.resolve("ssh")).resolve("key"), "key");
      Files.createSymbolicLink(etc.resolve("java"), root);
      Files.delete(old);

      assertThat(other.start(slot, "").text()).isEqualTo("R\njava\nset\n");
    }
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
  void exit_endsAnIdleServer_althoughItHasTheStandardOutput() throws IOException {
    String script =
        """
        import os, socket
        server = socket.create_server(('127.0.0.1', 0))
        if os.fork() == 0: server.accept()
        print('done')
        """;
    ProgramFixture.Attempt attempt = node.start(node.load(script, "python3", "run"), "");

    assertThat(attempt.text()).isEqualTo("done\n");
    assertThat(attempt.log()).containsExactly(AttemptProcess.KILLED);
  }

  @Test
  void limitsAndCancel_reachTheProcessesThatAreWaitedFor() throws IOException {
    assertThat(node.run("(sleep 0.7; dd if=/dev/zero of=/dev/null bs=400M) &").text())
        .contains("[memory-limit]");
    ProgramFixture.Attempt endless =
        node.run("(sleep 0.7; echo up >&2; sleep 600; :) &").whenLogged("up");
    endless.running().cancel();
    assertThat(endless.text()).isEqualTo("cancelled");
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

  @Test
  void reservations_ofThreadsAndMappings_doNotCount() throws IOException {
    String script =
        """
        import mmap, threading
        reserved = mmap.mmap(-1, 512 << 20, mmap.MAP_PRIVATE)
        together = threading.Barrier(41)
        for _ in range(40): threading.Thread(target=together.wait, daemon=True).start()
        together.wait()
        print(open('/proc/self/oom_score_adj').read(), end='')
        """;
    assertThat(node.start(node.load(script, "python3", "run"), "").text()).isEqualTo("1000\n");
  }

  @Test
  void memory_countsAfterTheFirstThreadHasExited() throws IOException {
    String script =
        """
        import ctypes, threading, time
        def fill():
            while 'RssAnon' in open('/proc/self/status').read(): time.sleep(0.01)
            held = b'x' * (100 << 20)
            time.sleep(600)
        threading.Thread(target=fill).start()
        ctypes.CDLL(None).pthread_exit(0)
        """;
    assertThat(node.start(node.load(script, "python3", "run"), "").text())
        .contains("[memory-limit]", "the limit is 64 MiB");
  }

  @Test
  void program_withoutTheNetwork_knowsItsHostAndSystem() throws IOException {
    String script =
        """
        import os, socket
        print(socket.gethostbyname('localhost'), socket.gethostbyname(socket.gethostname()))
        print(os.path.exists('/etc/os-release'))
        """;
    assertThat(node.start(node.load(script, "python3", "run"), "").text())
        .isEqualTo("127.0.0.1 127.0.0.1\nTrue\n");
  }

  @Test
  void java_writesToItsHome_alsoWithOptionsOfItsOwn() throws IOException {
    node.memoryBytes = 256L << 20;
    node.env.put("JAVA_TOOL_OPTIONS", "-Xmx64m");
    String source =
        """
        void main() throws Exception {
          IO.println(Files.createDirectory(Path.of(System.getProperty("user.home"), ".cache")));
          IO.println(InetAddress.getLocalHost().getHostAddress());
        }
        """;
    assertThat(node.start(node.load(source, "$MYCELIUM_JAVA", "--source", "25", "run"), "").text())
        .isEqualTo("/tmp/.cache\n127.0.0.1\n");
  }

  @Test
  void program_thatWasLoadedWithoutTheSandbox_getsItOnceItWorks() throws IOException {
    Path bin = Files.createDirectory(folder.resolve("bin"));
    try (ProgramFixture late =
        new ProgramFixture(
            folder.resolve("late"),
            ProgramSettings.Mode.AUTO,
            bin.toString(),
            Confinement.none(""))) {
      LoadedSlot slot = late.script("pwd");
      assertThat(late.start(slot, "").text()).contains("unpacked");
      Files.createSymbolicLink(
          bin.resolve("bwrap"),
          Executables.onPath("bwrap", System.getenv("PATH")).findFirst().orElseThrow());
      // A load probes the sandbox, as the node does periodically.
      var _ = late.script("");
      assertThat(late.start(slot, "").text()).isEqualTo("/mycelium/component\n");
      assertThat(slot.confinement().orElseThrow()).startsWith("bubblewrap sandbox");
    }
  }

  @Test
  void capabilities_ofAnOrdinaryUsersNode_reachNoProgram() throws Exception {
    Path api = Path.of(Component.class.getProtectionDomain().getCodeSource().getLocation().toURI());
    // In a user namespace, anybody can have ambient capabilities.
    Process capable =
        new ProcessBuilder(
                "unshare",
                "--map-user=1000",
                "--map-group=1000",
                "--keep-caps",
                Sandbox.JAVA_HOME.resolve("bin/java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-cp",
                api + ":" + System.getProperty("java.class.path"),
                CapableNode.class.getName(),
                folder.toString())
            .redirectErrorStream(true)
            .start();
    assertThat(new String(capable.getInputStream().readAllBytes(), StandardCharsets.UTF_8).lines())
        .containsExactly("REQUIRED 0000000000000000 /own", "OFF 0000000000000000 /own");
  }

  /** Prints the capabilities that a program has with and without the sandbox. */
  static final class CapableNode {
    private CapableNode() {}

    public static void main(String[] arguments) throws IOException {
      assertThat(Files.readString(Path.of("/proc/self/status")))
          .doesNotContainPattern("CapAmb:\t0+\n");
      for (var mode : List.of(ProgramSettings.Mode.REQUIRED, ProgramSettings.Mode.OFF)) {
        try (ProgramFixture node = new ProgramFixture(Path.of(arguments[0], mode.name()), mode)) {
          node.env.put("LD_LIBRARY_PATH", "/own");
          String script =
              "echo $(grep -E '^Cap(Inh|Prm|Eff|Amb)' /proc/self/status | cut -f2 | sort -u) $LD_LIBRARY_PATH";
          System.out.print(mode + " " + node.run(script).text());
        }
      }
    }
  }
}
