package io.mycelium.machine.warden;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FleetProcessesTest {
  private final List<Process> started = new ArrayList<>();

  @AfterEach
  void endAll() {
    started.forEach(Process::destroyForcibly);
  }

  /** A shell with these arguments, which runs until its input is closed. */
  private ProcessHandle start(boolean isDetached, String... arguments) throws IOException {
    List<String> command =
        new ArrayList<>(List.of("sh", "-c", "echo; read line", "x".repeat(5000)));
    command.addAll(List.of(arguments));
    Process process =
        new ProcessBuilder(isDetached ? OwnProgram.inOwnSession(command) : command).start();
    started.add(process);
    assertThat(process.getInputStream().read()).isEqualTo('\n');
    return process.toHandle();
  }

  private ProcessHandle node(Path root) throws IOException {
    String flag = "-Dmycelium.node=" + root.resolve("nodes/node-1");
    return start(false, flag, OwnProgram.MAIN, OwnProgram.NODE);
  }

  @Test
  void processes_ofADeletedDirectory_areEnded_andNoOthers(@TempDir Path temp) throws Exception {
    Path root = temp.resolve("my fleet");
    ProcessHandle node = node(root);
    ProcessHandle warden = start(true, OwnProgram.MAIN, "warden", "--data", root.toString());
    List<ProcessHandle> others =
        List.of(
            node(temp.resolve("my fleet2")),
            node(root.resolve("nodes/inner")),
            start(false, OwnProgram.MAIN, "down", "--data", root.toString()));

    assertThat(FleetProcesses.of(root)).containsExactly(warden, node);
    FleetProcesses.end(FleetProcesses.of(root));

    assertThat(List.of(warden, node)).noneMatch(ProcessHandle::isAlive);
    assertThat(others).allMatch(ProcessHandle::isAlive);
  }

  @Test
  void processes_thatWereStartedThroughALink_areFoundByEitherPath(@TempDir Path temp)
      throws IOException {
    Path real = Files.createDirectory(temp.resolve("real"));
    Path linked = Files.createSymbolicLink(temp.resolve("link"), real).resolve("fleet");
    ProcessHandle node = node(linked);
    ProcessHandle warden = start(true, OwnProgram.MAIN, "warden", "--data", linked.toString());

    assertThat(FleetProcesses.of(real.resolve("fleet"))).containsExactly(warden, node);
    assertThat(FleetProcesses.of(linked)).containsExactly(warden, node);
  }

  @Test
  void inOwnSession_keepsTheProcessId_andLeadsASession() throws IOException {
    long pid = start(true).pid();

    String stat = Files.readString(Path.of("/proc/%d/stat".formatted(pid)));
    assertThat(stat.split(" ", -1)[5]).isEqualTo(Long.toString(pid));
  }
}
