package io.mycelium.runtime.exec;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.distribution.Lane;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class ProgramQueueTest {
  private final ProgramQueue queue = queue(1, 100, Duration.ofDays(1));

  private final ProgramQueue.Need need =
      new ProgramQueue.Need(1, new DeviceLocks(Path.of("unused")).claim(List.of()));

  private static ProgramQueue queue(int maxRunning, int mostYoung, Duration youth) {
    return new ProgramQueue(
        new ProgramSettings(
            maxRunning,
            1L << 30,
            1L << 28,
            1L << 30,
            Duration.ofSeconds(1),
            ProgramSettings.Mode.parse("off"),
            "/bin",
            List.of(),
            List.of()),
        new ProgramQueue.Pace(mostYoung, youth),
        Runnable::run);
  }

  @Test
  void start_whileTheYoungFillAllPlaces_waitsForTheEndOfOne_withoutAReason() {
    ProgramQueue paced = queue(3, 2, Duration.ofDays(1));
    List<String> heard = new ArrayList<>();
    Runnable first = () -> heard.add("first");
    paced.add(first, need, 0, Lane.NONE, heard::add);
    paced.add(() -> heard.add("second"), need, 0, Lane.NONE, heard::add);
    paced.add(() -> heard.add("third"), need, 0, Lane.NONE, heard::add);
    assertThat(heard).containsExactly("first", "second");
    assertThat(paced.freeBytes()).isZero();

    paced.add(() -> heard.add("fourth"), need, 0, Lane.NONE, heard::add);
    assertThat(heard.removeLast()).startsWith("not started: the node runs 3 programs");
    paced.ended(first, 1);

    assertThat(heard).containsExactly("first", "second", "third");
  }

  @Test
  void start_besideProgramsThatNeverEnd_waitsOnlyForTheirYouth() {
    ProgramQueue paced = queue(3, 1, Duration.ofMillis(50));
    CompletableFuture<String> third = new CompletableFuture<>();
    paced.add(() -> {}, need, 0, Lane.NONE, _ -> {});
    paced.add(() -> {}, need, 0, Lane.NONE, _ -> {});

    paced.add(() -> third.complete("started"), need, 0, Lane.NONE, third::complete);

    assertThat(third).succeedsWithin(Duration.ofSeconds(30)).isEqualTo("started");
  }

  @Test
  void pacedAttempt_whoseRoomIsTakenMeanwhile_isToldWhy() {
    ProgramQueue paced = queue(2, 1, Duration.ofDays(1));
    List<String> heard = new ArrayList<>();
    Runnable first = () -> {};
    paced.add(first, need, 0, Lane.NONE, heard::add);
    paced.add(() -> heard.add("second"), need, 0, Lane.NONE, heard::add);
    paced.reserve(1L << 30);

    paced.ended(first, 1);

    assertThat(heard).singleElement().asString().contains("total-memory");
  }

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
