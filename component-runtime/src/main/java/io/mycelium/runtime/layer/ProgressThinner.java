package io.mycelium.runtime.layer;

import io.mycelium.runtime.AttemptListener;
import io.mycelium.runtime.FailureText;
import java.time.Duration;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Throttles progress and status: the first report at once, then the last of each interval. */
final class ProgressThinner {
  static final int MAX_MESSAGE_LENGTH = 256;

  private record Report(double fraction, String message) {}

  private final AttemptListener listener;
  private final ScheduledExecutorService timer;
  private final LongSupplier nanos;
  private final long intervalNanos;
  private @Nullable Report waiting;
  private @Nullable String status;
  private boolean scheduled;
  private boolean seen;
  private long lastNanos;

  ProgressThinner(
      AttemptListener listener,
      ScheduledExecutorService timer,
      LongSupplier nanos,
      Duration interval) {
    this.listener = listener;
    this.timer = timer;
    this.nanos = nanos;
    this.intervalNanos = interval.toNanos();
  }

  synchronized void report(double fraction, String message) {
    double kept = Double.isNaN(fraction) ? 0 : Math.clamp(fraction, 0, 1);
    waiting = new Report(kept, FailureText.cut(message, MAX_MESSAGE_LENGTH));
    passOrSchedule();
  }

  synchronized void status(String json) {
    status = json;
    passOrSchedule();
  }

  private void passOrSchedule() {
    long since = nanos.getAsLong() - lastNanos;
    if (!seen || since >= intervalNanos) {
      pass();
    } else if (!scheduled) {
      scheduled = true;
      var _ = timer.schedule(this::due, intervalNanos - since, TimeUnit.NANOSECONDS);
    }
  }

  /** Forwards the pending report. */
  synchronized void finish() {
    pass();
  }

  private synchronized void due() {
    scheduled = false;
    pass();
  }

  private void pass() {
    Report report = waiting;
    String json = status;
    if (report == null && json == null) {
      return;
    }
    waiting = null;
    status = null;
    seen = true;
    lastNanos = nanos.getAsLong();
    if (json != null) {
      listener.status(json);
    }
    if (report != null) {
      listener.progress(report.fraction(), report.message());
    }
  }
}
