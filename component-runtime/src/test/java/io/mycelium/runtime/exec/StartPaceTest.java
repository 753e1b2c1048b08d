package io.mycelium.runtime.exec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;

class StartPaceTest {
  private static final Duration LIMIT = Duration.ofSeconds(30);

  @Test
  void start_whileTheYoungFillAllPlaces_waitsForTheEndOfOne() throws InterruptedException {
    StartPace pace = new StartPace(2, Duration.ofDays(1));
    var _ = pace.enter();
    StartPace.Place second = pace.enter();
    FutureTask<StartPace.Place> third = new FutureTask<>(pace::enter);
    Thread thread = Thread.ofPlatform().daemon().start(third);
    await().atMost(LIMIT).until(() -> thread.getState() == Thread.State.TIMED_WAITING);

    second.close();

    assertThat(third).succeedsWithin(LIMIT);
  }

  @Test
  void start_besideProgramsThatNeverEnd_waitsOnlyForTheirYouth() throws InterruptedException {
    StartPace pace = new StartPace(1, Duration.ofMillis(10));
    var _ = pace.enter();
    FutureTask<StartPace.Place> second = new FutureTask<>(pace::enter);

    var _ = Thread.ofPlatform().daemon().start(second);

    assertThat(second).succeedsWithin(LIMIT);
  }
}
