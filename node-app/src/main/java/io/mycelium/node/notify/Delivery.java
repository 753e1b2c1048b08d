package io.mycelium.node.notify;

import io.mycelium.distribution.Backoff;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Delivers the notices of the log to one webhook, in order and one message at a time. */
final class Delivery {
  private static final Logger LOG = LoggerFactory.getLogger(Delivery.class);
  static final Backoff RETRIES = new Backoff(Duration.ofSeconds(5), Duration.ofMinutes(1));

  /** A chat gets up to {@code CHAT_BURST} messages at once, and one in each such interval. */
  private static final Duration CHAT_INTERVAL = Duration.ofMinutes(1);

  private static final int CHAT_BURST = 5;

  /** A message for a chat summarizes notices up to this size. */
  private static final int MAX_SUMMARIZED_BYTES = 4 << 20;

  private final NoticeLog log;
  private final Sender sender;

  /** The message that failed, which is repeated unchanged. */
  private @Nullable Unsent unsent;

  private int failures;
  private Duration notBefore = Duration.ZERO;

  /** The time at which a chat's whole burst is free again. */
  private Duration rested = Duration.ZERO;

  private record Unsent(Webhook hook, List<Notice> notices, long through) {}

  Delivery(NoticeLog log, Sender sender) {
    this.log = log;
    this.sender = sender;
  }

  /**
   * Sends the next message, if one is due. Blocks.
   *
   * @param now a monotonic time that is not negative
   */
  void step(Webhook hook, Duration now) {
    if (unsent != null
        && !(unsent.hook().isSetLike(hook)
            && unsent.hook().progress().through() == hook.progress().through())) {
      unsent = null;
      failures = 0;
      notBefore = now;
    }
    if (now.compareTo(notBefore) < 0) {
      return;
    }
    Unsent next = unsent == null ? read(hook) : unsent;
    if (next.notices().isEmpty()) {
      sender.webhooks().advance(hook, progress -> progress.skipped(next.through()));
      return;
    }
    Optional<String> failure = sender.send(hook, next.notices());
    Instant time = sender.clock().instant();
    if (failure.isPresent()) {
      if (failures == 0) {
        LOG.warn(
            "webhook {} did not take a message, which is repeated: {}", hook.name(), failure.get());
      }
      unsent = next;
      notBefore = now.plus(RETRIES.after(++failures));
      sender.webhooks().advance(hook, progress -> progress.failed(failure.get(), time));
      return;
    }
    unsent = null;
    failures = 0;
    if (hook.format().equals(Webhook.TEXT)) {
      rested = Collections.max(List.of(rested, now)).plus(CHAT_INTERVAL);
      notBefore = rested.minus(CHAT_INTERVAL.multipliedBy(CHAT_BURST - 1));
    }
    sender.webhooks().advance(hook, progress -> progress.delivered(next.through(), time));
  }

  /** The webhook's notices of whole batches, until they fill a message. */
  private Unsent read(Webhook hook) {
    int limit =
        hook.format().equals(Webhook.TEXT) ? MAX_SUMMARIZED_BYTES : 2 * NoticeLog.MAX_BATCH_BYTES;
    List<Notice> notices = new ArrayList<>();
    long through = hook.progress().through();
    int bytes = 0;
    for (Iterator<NoticeLog.Batch> rest = log.after(through).iterator(); rest.hasNext(); ) {
      NoticeLog.Batch batch = rest.next();
      List<Notice> own = batch.notices().stream().filter(notice -> notice.isFor(hook)).toList();
      bytes += own.stream().mapToInt(Notice::size).sum();
      if (bytes > limit) {
        break;
      }
      notices.addAll(own);
      through = batch.number();
    }
    return new Unsent(hook, notices, through);
  }
}
