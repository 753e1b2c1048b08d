package io.mycelium.runtime.exec;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.distribution.Lane;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ProgramQueueTest {
  private final ProgramQueue queue =
      new ProgramQueue(
          new ProgramSettings(
              1,
              1L << 30,
              1L << 28,
              1L << 30,
              Duration.ofSeconds(1),
              ProgramSettings.Mode.parse("off"),
              "/bin",
              List.of()),
          Runnable::run);

  private final ProgramQueue.Need need =
      new ProgramQueue.Need(1, new DeviceLocks(Path.of("unused")).claim(List.of()));

  @Test
  void waitingAttempts_startByPriority() {
    List<Integer> started = new ArrayList<>();
    for (int priority : List.of(0, -1, 1, 5)) {
      queue.add(() -> started.add(priority), need, priority, Lane.NONE, _ -> {});
    }
    for (int i = 0; i < 3; i++) {
      queue.release(1);
    }
    assertThat(started).containsExactly(0, 5, 1, -1);
  }

  @Test
  void submitters_takeTurns() {
    List<String> started = new ArrayList<>();
    for (String who : List.of("ada", "ada", "ada", "bob")) {
      queue.add(() -> started.add(who), need, 0, new Lane(who, ""), _ -> {});
    }

    queue.release(1);
    queue.release(1);

    assertThat(started).containsExactly("ada", "ada", "bob");
  }
}
