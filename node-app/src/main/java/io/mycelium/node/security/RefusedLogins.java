package io.mycelium.node.security;

import io.mycelium.machine.join.RateLimit;
import io.mycelium.node.api.http.RefusedLogin;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;

/**
 * Records refused logins at a bounded rate; the others are only counted. Valid tokens have their
 * own allowance, so that strangers can't hide them.
 */
public final class RefusedLogins {

  static final int BURST = 20;

  /** The allowance grows by one record in this time. */
  public static final Duration INTERVAL = Duration.ofMinutes(5);

  private final BiConsumer<String, Map<String, ?>> record;
  private final RateLimit strangers;
  private final RateLimit tokens;
  private final AtomicLong omitted = new AtomicLong();

  /**
   * @param record takes the type and fields of a record, and must not block
   */
  public RefusedLogins(BiConsumer<String, Map<String, ?>> record, LongSupplier nanos) {
    this.record = record;
    this.strangers = new RateLimit(BURST, INTERVAL, nanos);
    this.tokens = new RateLimit(BURST, INTERVAL, nanos);
  }

  /** Records or counts a refusal. */
  public void add(RefusedLogin login) {
    if ((login.principal().isEmpty() ? strangers : tokens).tryAcquire()) {
      record.accept(
          "login.refused",
          Map.of(
              "address", login.address(),
              "route", login.route(),
              "principal", login.principal(),
              "reason", login.reason()));
    } else {
      omitted.incrementAndGet();
    }
  }

  /** Records how many were only counted since the last call; call it once in each interval. */
  public void summarize() {
    long count = omitted.getAndSet(0);
    if (count > 0) {
      record.accept("login.omitted", Map.of("count", count));
    }
  }
}
