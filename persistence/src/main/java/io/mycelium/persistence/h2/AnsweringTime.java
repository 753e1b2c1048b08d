package io.mycelium.persistence.h2;

import java.util.function.LongSupplier;

/** A monotonic clock that stands still while the journal does not answer. */
final class AnsweringTime {
  private final LongSupplier nanos;
  private long awayNanos;
  private long stoppedAtNanos;
  private boolean stopped;

  AnsweringTime(LongSupplier nanos) {
    this.nanos = nanos;
  }

  synchronized long nanos() {
    return (stopped ? stoppedAtNanos : nanos.getAsLong()) - awayNanos;
  }

  /** The journal was asked, and has answered or not. */
  synchronized void asked(boolean answered) {
    long now = nanos.getAsLong();
    if (answered && stopped) {
      awayNanos += now - stoppedAtNanos;
    } else if (!answered && !stopped) {
      stoppedAtNanos = now;
    }
    stopped = !answered;
  }
}
