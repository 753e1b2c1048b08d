package io.mycelium.ram;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.ram.AdaptiveThrottlingController.Decision;
import io.mycelium.ram.contract.DistributedRam.Limits;
import java.util.ArrayDeque;
import java.util.Queue;
import org.junit.jupiter.api.Test;

/** Runs the controller against a simulated link and writer. */
class AdaptiveThrottlingControllerTest {
  private static final long SECOND = 1_000_000_000;
  private static final int REGION_PAGES = 32_768;
  private static final int LINK_PAGES_PER_SECOND = 10_000;

  private final AdaptiveThrottlingController controller = new AdaptiveThrottlingController();
  private long now;
  private int backlog = REGION_PAGES;
  private int highestThrottle;

  /** Copies until the controller decides otherwise, and then lets one epoch interval pass. */
  private Decision epoch(double dirtyPagesPerSecond) {
    while (true) {
      Decision decision = controller.decide(backlog, Limits.defaults(), now);
      highestThrottle = Math.max(highestThrottle, controller.throttlePercent());
      long nanos = backlog * SECOND / LINK_PAGES_PER_SECOND;
      controller.sent(backlog, nanos);
      nanos += decision == Decision.READY ? SECOND / 10 : 0;
      now += nanos;
      double running = (100 - controller.throttlePercent()) / 100.0;
      backlog = (int) Math.min(REGION_PAGES, dirtyPagesPerSecond * running * (double) nanos / 1e9);
      if (decision != Decision.COPY || now > 3600 * SECOND) {
        return decision;
      }
    }
  }

  @Test
  void writer_slowerThanTheLink_isNeverThrottled() {
    for (int round = 0; round < 100; round++) {
      assertThat(epoch(7_000)).isEqualTo(Decision.READY);
    }
    assertThat(highestThrottle).isZero();
  }

  @Test
  void writer_fasterThanTheLink_isThrottledNoMoreThanNeeded_andReleasedWhenItCalms() {
    for (int round = 0; round < 100; round++) {
      assertThat(epoch(30_000)).isEqualTo(Decision.READY);
    }
    assertThat(highestThrottle).isBetween(70, 85);

    for (int round = 0; round < 50; round++) {
      epoch(100);
    }
    assertThat(controller.throttlePercent()).isZero();
  }

  @Test
  void link_tooSlowEvenAtFullThrottle_isGivenUpAfterThePatience() {
    assertThat(epoch(2_000_000)).isEqualTo(Decision.GIVE_UP);
    assertThat(highestThrottle).isEqualTo(99);
    assertThat(now).isBetween(60 * SECOND, 70 * SECOND);
  }

  @Test
  void pass_isTooSlow_onlyIfItWouldTakeTenTimesThePatience() {
    Limits limits = Limits.defaults();
    assertThat(AdaptiveThrottlingController.passTooSlow(0, 100, 59 * SECOND, limits)).isFalse();
    assertThat(AdaptiveThrottlingController.passTooSlow(11, 100, 60 * SECOND, limits)).isFalse();
    assertThat(AdaptiveThrottlingController.passTooSlow(9, 100, 60 * SECOND, limits)).isTrue();
  }

  @Test
  void window_followsALinkThatSlowsDown_withoutFillingItsQueue() {
    SendWindow window = new SendWindow();
    record Frame(long sentAt, long answeredAt) {}
    Queue<Frame> open = new ArrayDeque<>();
    long latency = SECOND / 50;
    long linkFreeAt = 0;
    for (long frameNanos : new long[] {SECOND / 1000, SECOND / 100}) {
      long start = now;
      long longest = 0;
      for (int frame = 0; frame < 5000; frame++) {
        while (open.size() < window.frames()) {
          linkFreeAt = Math.max(linkFreeAt, now) + frameNanos;
          open.add(new Frame(now, linkFreeAt + latency));
        }
        Frame answered = open.remove();
        now = answered.answeredAt;
        window.answered(answered.sentAt, now);
        longest = frame < 500 ? 0 : Math.max(longest, now - answered.sentAt);
      }
      assertThat(now - start).as("the link is used").isLessThan(5000 * frameNanos * 12 / 10);
      assertThat(longest - latency).as("the queue is short").isLessThan(SECOND / 20);
    }
  }
}
