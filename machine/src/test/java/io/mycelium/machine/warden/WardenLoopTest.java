package io.mycelium.machine.warden;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class WardenLoopTest {
  @Test
  void review_followsEachAction_andAnError_butNotItsEnd() throws InterruptedException {
    Semaphore reviews = new Semaphore(0);
    AtomicBoolean first = new AtomicBoolean(true);
    try (WardenLoop loop = new WardenLoop()) {
      loop.review(
          () -> {
            if (first.getAndSet(false)) {
              throw new IllegalStateException("on purpose");
            }
            reviews.release();
            return Duration.ofDays(1);
          });
      assertThat(reviews.tryAcquire(20, TimeUnit.SECONDS)).isTrue();

      loop.later(() -> {});
      assertThat(reviews.tryAcquire(20, TimeUnit.SECONDS)).isTrue();
      loop.now(() -> {});
      assertThat(reviews.tryAcquire(20, TimeUnit.SECONDS)).isTrue();

      loop.now(loop::stopReviews);
    }
    assertThat(reviews.availablePermits()).isZero();
  }
}
