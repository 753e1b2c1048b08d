package io.mycelium.node.notify;

import io.mycelium.fleet.operator.Durations;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Sends the heartbeats of one webhook. They bypass the log of notices: a late one would be false,
 * and the journal gets an event only when the receiver begins or ceases to fail.
 */
final class Heartbeat {

  private static final Duration MIN_INTERVAL = Duration.ofSeconds(5);
  private static final Duration MAX_INTERVAL = Duration.ofDays(1);

  /** A round may come slightly early, and the heartbeat should not wait for the next. */
  private static final Duration EARLY = Duration.ofSeconds(1);

  private final Sender sender;
  private @Nullable Webhook last;
  private Duration due = Duration.ZERO;
  private int failures;

  Heartbeat(Sender sender) {
    this.sender = sender;
  }

  /** One spelling for each interval, which is empty for none. Refuses one out of range. */
  static String normalized(@Nullable String text) {
    Duration interval = text == null ? Duration.ZERO : Durations.parse(text);
    if (interval.isZero()) {
      return "";
    }
    if (interval.compareTo(MIN_INTERVAL) < 0 || interval.compareTo(MAX_INTERVAL) > 0) {
      throw new IllegalArgumentException(
          "the heartbeat is %s; give %s to %s, or 0s for none"
              .formatted(
                  Durations.text(interval),
                  Durations.typed(MIN_INTERVAL),
                  Durations.typed(MAX_INTERVAL)));
    }
    return Durations.typed(interval);
  }

  /** Sends a heartbeat, if one is due at this monotonic time. Blocks. */
  void step(Webhook hook, Duration now) {
    if (last == null || !last.isSetLike(hook)) {
      last = hook;
      due = now;
      failures = 0;
    }
    if (now.plus(EARLY).compareTo(due) < 0) {
      return;
    }
    Duration interval = Durations.parse(hook.heartbeat());
    Instant time = sender.clock().instant();
    Optional<String> failure = sender.send(hook, List.of(Notice.heartbeat(hook.name(), time)));
    if (failure.isPresent()) {
      due = now.plus(Collections.min(List.of(interval, Delivery.RETRIES.after(++failures))));
      sender.webhooks().advance(hook, progress -> progress.failed(failure.get(), time));
    } else {
      // Counted from the due time, so that the delays of the rounds do not add up.
      due = (now.minus(due).compareTo(interval) < 0 ? due : now).plus(interval);
      failures = 0;
    }
  }

  /** Whether the receiver took the last heartbeat. */
  boolean isTaken() {
    return failures == 0;
  }
}
