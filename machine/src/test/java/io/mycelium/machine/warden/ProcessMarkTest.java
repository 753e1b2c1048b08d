package io.mycelium.machine.warden;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

final class ProcessMarkTest {
  private static final Duration LIMIT = Duration.ofSeconds(20);

  @Test
  void mark_ofThisProcess_runs() {
    assertThat(ProcessMark.current().running()).contains(ProcessHandle.current());
    assertThat(ProcessMark.NONE.running()).isEmpty();
  }

  @Test
  void mark_withAnotherStart_isAnotherProcess() {
    ProcessMark own = ProcessMark.current();
    ProcessMark later = new ProcessMark(own.pid(), own.start() + "0");
    assertThat(later.running()).isEmpty();
    assertThat(own.isSame(later)).isFalse();
    assertThat(own.isSame(new ProcessMark(own.pid() + 1, own.start()))).isFalse();
    assertThat(new ProcessMark(own.pid(), "").running()).isEmpty();
  }

  @Test
  void mark_onLinux_doesNotGoByTheClock() throws IOException {
    // Ticks since the start of the system, as proc_pid_stat(5) has them; the clock may be set.
    String stat = Files.readString(Path.of("/proc/self/stat"));
    String boot = Files.readString(Path.of("/proc/sys/kernel/random/boot_id")).strip();

    assertThat(ProcessMark.current().start())
        .isEqualTo(boot + "/" + stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1)[19]);
  }

  @Test
  void awaitEnd_ofAProcessThatWasKilled_seesItsEndAndNoOther() throws IOException {
    Process process = new ProcessBuilder("sleep", "600").start();
    ProcessMark mark = ProcessMark.of(process.toHandle());
    assertThat(mark.awaitEnd(Duration.ofMillis(100))).isFalse();
    process.destroyForcibly();
    assertThat(mark.awaitEnd(LIMIT)).isTrue();
  }

  @Test
  void mark_ofAProcessThatNobodyHasWaitedFor_runsNoMore() throws IOException {
    // The shell becomes a program that never waits for the child that it had.
    Process parent = new ProcessBuilder("sh", "-c", "sleep 600 & echo $!; exec sleep 600").start();
    try (BufferedReader output = parent.inputReader(StandardCharsets.US_ASCII)) {
      ProcessHandle child =
          ProcessHandle.of(Long.parseLong(output.readLine().strip())).orElseThrow();
      ProcessMark mark = ProcessMark.of(child);
      assertThat(mark.running()).isPresent();
      child.destroyForcibly();
      Awaitility.await().atMost(LIMIT).until(() -> mark.running().isEmpty());
    } finally {
      parent.destroyForcibly();
    }
  }
}
