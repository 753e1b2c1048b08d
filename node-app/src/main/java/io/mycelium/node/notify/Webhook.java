package io.mycelium.node.notify;

import io.mycelium.fleet.api.ApiRecord;
import io.mycelium.fleet.api.Problem;
import io.mycelium.fleet.api.ProblemCode;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.routes.NotifyApi.WebhookFacts;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A webhook as it is stored.
 *
 * @param url encrypted, in base64
 * @param key the signing key, likewise
 * @param feed the index of the journal's feed when it was added; no earlier job names it
 * @param heartbeat the time between heartbeats, as {@link Heartbeat#normalized} gives it
 */
public record Webhook(
    String name,
    String format,
    boolean problems,
    String url,
    String key,
    long feed,
    String heartbeat,
    Progress progress)
    implements ApiRecord {
  static final String JSON = "json";
  static final String TEXT = "text";

  /** So many failures in a row are a problem; further ones are not counted. */
  static final int MAX_FAILURES = 3;

  /**
   * The deliveries so far.
   *
   * @param through the last batch of the log that needs no further delivery
   * @param introduced whether the log has the problems for it that began before that batch
   * @param delivered the time of the last delivery; empty before the first
   * @param failingSince null unless the last delivery failed
   */
  public record Progress(
      long through,
      boolean introduced,
      String delivered,
      int failures,
      @Nullable Instant failingSince,
      String reason)
      implements ApiRecord {
    Progress at(long batch) {
      return new Progress(Math.max(through, batch), introduced, delivered, 0, null, "");
    }

    /** Passes over notices for others, which says nothing about the receiver. */
    Progress skipped(long batch) {
      return new Progress(
          Math.max(through, batch), introduced, delivered, failures, failingSince, reason);
    }

    Progress introduced(boolean now) {
      return new Progress(through, now, delivered, failures, failingSince, reason);
    }

    Progress delivered(long batch, Instant time) {
      return new Progress(Math.max(through, batch), introduced, time.toString(), 0, null, "");
    }

    Progress failed(String why, Instant time) {
      return new Progress(
          through,
          introduced,
          delivered,
          Math.min(failures + 1, MAX_FAILURES),
          Objects.requireNonNullElse(failingSince, time),
          why);
    }
  }

  Webhook with(Progress next) {
    return new Webhook(name, format, problems, url, key, feed, heartbeat, next);
  }

  /** Whether the other sends the same messages to the same place. */
  boolean isSetLike(Webhook other) {
    return equals(other.with(progress));
  }

  Resource shown() {
    return Resource.of(
        name,
        new WebhookFacts(
            name,
            format,
            problems,
            progress.failures() == 0 ? "active" : "failing",
            progress.delivered(),
            progress.reason(),
            heartbeat));
  }

  /** The webhook's problem, if it keeps failing. */
  Optional<Problem> problem() {
    return Optional.ofNullable(progress.failingSince())
        .filter(_ -> progress.failures() >= MAX_FAILURES)
        .map(
            since ->
                ProblemCode.NOTIFY_FAILING.of(
                    "notify/" + name,
                    since,
                    "webhook %s does not take its messages, which wait: %s"
                        .formatted(name, progress.reason()),
                    "fix the receiver, or run 'mycelium notify add %s --replace --url URL'; 'mycelium notify test %s' tries it"
                        .formatted(name, name)));
  }
}
