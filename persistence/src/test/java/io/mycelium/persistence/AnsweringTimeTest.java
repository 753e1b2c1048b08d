package io.mycelium.persistence;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class AnsweringTimeTest {
  private final AtomicLong nanos = new AtomicLong(100);
  private final AnsweringTime time = new AnsweringTime(nanos::get);

  private long after(long passed) {
    nanos.addAndGet(passed);
    return time.nanos();
  }

  @Test
  void time_leavesOutEachSilence_andNeverGoesBack() {
    assertThat(after(5)).isEqualTo(105);
    time.asked(false);
    assertThat(after(50)).isEqualTo(105);
    time.asked(false);
    assertThat(after(50)).isEqualTo(105);
    time.asked(true);
    assertThat(after(5)).isEqualTo(110);
    time.asked(true);
    assertThat(after(5)).isEqualTo(115);
    time.asked(false);
    nanos.addAndGet(7);
    time.asked(true);
    assertThat(time.nanos()).isEqualTo(115);
  }
}
