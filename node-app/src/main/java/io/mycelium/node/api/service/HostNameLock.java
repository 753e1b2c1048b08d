package io.mycelium.node.api.service;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mycelium.api.KeyValueStore;
import io.mycelium.api.KeyValueStore.WriteResult;
import io.mycelium.distribution.Deadline;
import io.mycelium.fleet.api.ApiError;
import io.mycelium.fleet.api.ApiException;
import io.mycelium.fleet.api.UnavailableException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets one request in the fleet at a time check and store host names. The lock is a key whose value
 * is the time of its last write. Calls block.
 */
record HostNameLock(KeyValueStore store, InstantSource clock, Duration waitLimit) {
  static final Duration WAIT_LIMIT = Duration.ofSeconds(10);

  /** Frees the lock of a member that has died; several times the longest order. */
  static final Duration EXPIRES_AFTER = Duration.ofMinutes(1);

  private static final Logger LOG = LoggerFactory.getLogger(HostNameLock.class);
  private static final Duration RETRY_AFTER = Duration.ofMillis(50);
  private static final String KEY = "lock";

  /** Runs the check and then the order, with no other holder between them. */
  <T> T holding(Runnable check, Supplier<T> order) {
    long version = acquire();
    boolean mayStillTakeEffect = false;
    try {
      check.run();
      // The lock may have expired during a slow check.
      version = write(version).orElseThrow(HostNameLock::busy);
      try {
        return order.get();
      } catch (UnavailableException e) {
        mayStillTakeEffect = true;
        throw e;
      }
    } finally {
      if (!mayStillTakeEffect) {
        release(version);
      }
    }
  }

  private long acquire() {
    Deadline deadline = Deadline.after(waitLimit);
    while (true) {
      Optional<KeyValueStore.Entry> last = answered(() -> store.get(KEY));
      Optional<Long> version =
          last.filter(this::isHeld).isPresent()
              ? Optional.empty()
              : write(last.map(KeyValueStore.Entry::version).orElse(0L));
      if (version.isPresent()) {
        return version.get();
      }
      if (deadline.isOver()) {
        throw busy();
      }
      Deadline.pauseUnlessInterrupted(RETRY_AFTER);
    }
  }

  /** A time far in the future comes from a wrong clock, and must not block for that long. */
  private boolean isHeld(KeyValueStore.Entry lock) {
    return !lock.deleted()
        && Duration.between(Instant.parse(new String(lock.value(), UTF_8)), clock.instant())
                .abs()
                .compareTo(EXPIRES_AFTER)
            < 0;
  }

  private Optional<Long> write(long expected) {
    byte[] now = clock.instant().toString().getBytes(UTF_8);
    return answered(() -> store.put(KEY, now, expected))
            instanceof WriteResult.Written(long version)
        ? Optional.of(version)
        : Optional.empty();
  }

  private void release(long version) {
    try {
      var _ = store.delete(KEY, version);
    } catch (UncheckedIOException e) {
      LOG.info("the lock on host names is left to expire: {}", e.getMessage());
    }
  }

  private static <T> T answered(Supplier<T> call) {
    try {
      return call.get();
    } catch (UncheckedIOException e) {
      throw new UnavailableException("the lock on host names did not answer; try again", e);
    }
  }

  private static ApiException busy() {
    return new ApiException(
        ApiError.UNAVAILABLE,
        "another request is changing host names, for at most a minute; try again");
  }
}
