package io.mycelium.node.boot;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class RunningTimeTest {
  @Test
  void pause_howeverLong_countsAsOneGap() {
    AtomicLong nanos = new AtomicLong(-7);
    RunningTime time = new RunningTime(nanos::get);
    long begun = time.getAsLong();

    for (Duration step :
        new Duration[] {Duration.ofSeconds(1), Duration.ofHours(8), Duration.ofSeconds(2)}) {
      nanos.addAndGet(step.toNanos());
      var _ = time.getAsLong();
    }

    assertThat(Duration.ofNanos(time.getAsLong() - begun))
        .isEqualTo(RunningTime.MAX_GAP.plusSeconds(3));
  }
}
