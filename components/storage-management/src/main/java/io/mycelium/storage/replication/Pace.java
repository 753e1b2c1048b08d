package io.mycelium.storage.replication;

import io.mycelium.support.Deadline;
import java.io.InterruptedIOException;
import java.time.Duration;

/** Keeps one thread's work to about a fifth of the time, however fast the disk is. */
final class Pace {
  private static final int PAUSE_FACTOR = 4;
  private static final long MIN_WORK_MILLIS = 10;

  /** Well below the time after which another node gives up on a comparison. */
  private static final long MAX_PAUSE_MILLIS = 5_000;

  private Deadline working = Deadline.now();

  /** Makes up for the work since the last pause. */
  void pause() throws InterruptedIOException {
    long millis = working.elapsed().toMillis();
    if (millis >= MIN_WORK_MILLIS) {
      Deadline.pauseIo(Duration.ofMillis(Math.min(millis * PAUSE_FACTOR, MAX_PAUSE_MILLIS)));
      working = Deadline.now();
    }
  }
}
