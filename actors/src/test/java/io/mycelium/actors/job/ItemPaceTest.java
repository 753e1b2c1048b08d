package io.mycelium.actors.job;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.actors.task.body.Work;
import io.mycelium.api.TaskId;
import java.time.Duration;
import org.junit.jupiter.api.Test;

final class ItemPaceTest {
  private static ItemPace after(int items, Duration limit, long ranMs) {
    ItemPace pace = new ItemPace();
    for (int item = 0; item < items; item++) {
      pace.saw(Jobs.ended(new TaskId("t" + item), limit, ranMs), 5_000);
    }
    return pace;
  }

  @Test
  void shortItems_areQuick_forASecond() {
    ItemPace pace = after(99, Work.MAX_TIME_LIMIT, 99);

    assertThat(pace.isQuick(6_000)).isTrue();
    assertThat(pace.isQuick(6_001)).isFalse();
  }

  @Test
  void fewOrLongItems_andThoseWithATimeLimit_areNotQuick() {
    assertThat(after(15, Work.MAX_TIME_LIMIT, 1).isQuick(5_000)).isFalse();
    assertThat(after(99, Work.MAX_TIME_LIMIT, 100).isQuick(5_000)).isFalse();
    assertThat(after(99, Duration.ofHours(1), 1).isQuick(5_000)).isFalse();
  }
}
