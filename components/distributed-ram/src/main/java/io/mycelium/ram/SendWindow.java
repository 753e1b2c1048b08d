package io.mycelium.ram;

import java.time.Duration;

/**
 * How many frames a stream may have unanswered. The window grows while answers take no longer than
 * on the empty link, and is halved when frames start to queue. So the rate follows the link without
 * filling its buffers, which the cluster's heartbeats share.
 */
final class SendWindow {
  private static final long MAX_QUEUE_NANOS = Duration.ofMillis(25).toNanos();
  private static final int MAX_FRAMES = 256;

  private double frames = 2;
  private boolean starting = true;
  private long fastestNanos = Long.MAX_VALUE;
  private long halvedAt;

  int frames() {
    return (int) frames;
  }

  void answered(long sentAt, long now) {
    fastestNanos = Math.min(fastestNanos, now - sentAt);
    if (now - sentAt - fastestNanos <= MAX_QUEUE_NANOS) {
      frames = Math.min(MAX_FRAMES, frames + (starting ? 1 : 1 / frames));
    } else if (starting || sentAt - halvedAt >= 0) {
      // Frames that were sent before the last halving say nothing about its effect.
      frames = Math.max(1, frames / 2);
      starting = false;
      halvedAt = now;
    }
  }
}
