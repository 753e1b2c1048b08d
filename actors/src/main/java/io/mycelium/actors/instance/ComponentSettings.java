package io.mycelium.actors.instance;

import com.typesafe.config.Config;
import io.mycelium.distribution.Backoff;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The timeouts and intervals of an instance.
 *
 * @param leaseTtl how long a lease lasts without a renewal
 * @param idleGrace how long a slot without leases stays in memory
 * @param sweepInterval how often both limits are checked
 * @param drainDeadline how long a draining slot keeps serving its leases; null for {@code auto}
 * @param unloadDeadline how long the node agent may take to stop and unload a slot
 * @param retryMin the retry delay after the first failure
 * @param retryMax the retry delay after many failures
 * @param passivateAfter how long an idle instance waits before it is passivated
 */
public record ComponentSettings(
    Duration leaseTtl,
    Duration idleGrace,
    Duration sweepInterval,
    @Nullable Duration drainDeadline,
    Duration unloadDeadline,
    Duration retryMin,
    Duration retryMax,
    Duration passivateAfter) {
  private static final String PATH = "mycelium.instance";

  /** Refuses times that are not positive or do not fit together. */
  public ComponentSettings {
    require("lease-ttl", leaseTtl, sweepInterval);
    require("idle-grace", idleGrace, Duration.ZERO);
    require("sweep-interval", sweepInterval, Duration.ofMillis(1));
    require(
        "drain-deadline", Objects.requireNonNullElse(drainDeadline, sweepInterval), sweepInterval);
    require("unload-deadline", unloadDeadline, Duration.ofMillis(1));
    require("retry-min", retryMin, Duration.ofMillis(1));
    require("retry-max", retryMax, retryMin);
    require("passivate-after", passivateAfter, sweepInterval);
  }

  /** Reads {@code mycelium.instance}. */
  public static ComponentSettings from(Config config) {
    return new ComponentSettings(
        config.getDuration(PATH + ".lease-ttl"),
        config.getDuration(PATH + ".idle-grace"),
        config.getDuration(PATH + ".sweep-interval"),
        config.getString(PATH + ".drain-deadline").equals("auto")
            ? null
            : config.getDuration(PATH + ".drain-deadline"),
        config.getDuration(PATH + ".unload-deadline"),
        config.getDuration(PATH + ".retry-min"),
        config.getDuration(PATH + ".retry-max"),
        config.getDuration(PATH + ".passivate-after"));
  }

  /** The delay before a bundle is retried after this many consecutive failures. */
  Duration retryAfter(int failures) {
    return new Backoff(retryMin, retryMax).after(failures);
  }

  private static void require(String key, Duration value, Duration min) {
    if (value.compareTo(min) < 0) {
      throw new IllegalArgumentException(
          "%s.%s is %s, must be at least %s".formatted(PATH, key, value, min));
    }
  }
}
