package io.mycelium.machine.warden;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class StartWaitTest {
  @Test
  void reason_isShownOnlyForTheProcessThatWaits(@TempDir Path folder) {
    var node = new WardenState.NodeState("c", "starting", ProcessMark.NONE, null, "", 0);
    assertThat(StartWait.of(folder, node)).isEmpty();

    assertThat(new StartWait(node.pid() + 1, "a copy").write(folder)).isTrue();
    assertThat(StartWait.of(folder, node)).isEmpty();

    assertThat(new StartWait(node.pid(), "a copy").write(folder)).isTrue();
    assertThat(StartWait.of(folder, node)).contains("c waits: a copy");
  }

  private static final WardenState.NodeState NODE =
      new WardenState.NodeState("a", "starting", ProcessMark.current(), null, "", 0);

  @Test
  void step_thatTakesLong_showsItsReason_untilItEnds(@TempDir Path folder) {
    StartWait.during(
        folder,
        Duration.ZERO,
        () -> "no majority",
        () ->
            await()
                .atMost(Duration.ofSeconds(30))
                .until(
                    () -> StartWait.of(folder, NODE), Optional.of("a waits: no majority")::equals));

    assertThat(StartWait.of(folder, NODE)).isEmpty();
  }

  @Test
  void step_thatIsQuick_writesNothing(@TempDir Path folder) {
    StartWait.during(folder, () -> "no majority", () -> {});

    assertThat(folder).isEmptyDirectory();
  }

  @Test
  void node_thatEndsThreeTimesBeforeItIsReady_keepsCrashing() {
    RunTimes times = new RunTimes(() -> 0);
    assertThat(List.of(times.keepsCrashing("a"), times.keepsCrashing("a"))).containsOnly(false);
    assertThat(times.keepsCrashing("a")).isTrue();

    times.ready("a");
    assertThat(times.keepsCrashing("a")).isFalse();
  }
}
