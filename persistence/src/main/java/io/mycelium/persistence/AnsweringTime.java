package io.mycelium.persistence;

import java.util.function.LongSupplier;

/** A monotonic clock that pauses while the journal does not answer. */
public final class AnsweringTime {
  private final LongSupplier nanos;
  private long awayNanos;
  private long stoppedAtNanos;
  private boolean stopped;

  public AnsweringTime(LongSupplier nanos) {
    this.nanos = nanos;
  }

  public synchronized long nanos() {
    return (stopped ? stoppedAtNanos : nanos.getAsLong()) - awayNanos;
  }

  /** Records whether the journal has answered a request. */
  public synchronized void asked(boolean answered) {
    long now = nanos.getAsLong();
    if (answered && stopped) {
      awayNanos += now - stoppedAtNanos;
    } else if (!answered && !stopped) {
      stoppedAtNanos = now;
    }
    stopped = !answered;
  }
}
