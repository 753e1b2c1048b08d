package io.mycelium.benchmarks.swarm;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class BenchProcessTest {
  private static final String BUSY_THEN_IDLE =
      "echo ready; i=0; while [ $i -lt 1000000 ]; do i=$((i+1)); done; : >\"$0\"; read -r end";

  @TempDir private Path folder;

  @Test
  @Tag("slow")
  void racerThatIsReadyAndStillBusy_isWaitedFor() throws IOException {
    Path idle = folder.resolve("idle");
    List<String> command = List.of("sh", "-c", BUSY_THEN_IDLE, idle.toString());
    try (BenchProcess racer = new BenchProcess("busy", command, folder.resolve("log"))) {
      racer.ready();
      BenchProcess.rest(List.of(racer));
      assertThat(idle).exists();
    }
  }
}
