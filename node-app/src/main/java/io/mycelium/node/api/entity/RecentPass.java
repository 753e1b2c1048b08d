package io.mycelium.node.api.entity;

import java.time.Duration;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** Skips a costly check for a few seconds after it has passed. Thread-safe. */
public final class RecentPass {
  static final Duration VALID = Duration.ofSeconds(5);

  private final LongSupplier nanos;
  private volatile long untilNanos;

  public RecentPass(LongSupplier nanos) {
    this.nanos = nanos;
    this.untilNanos = nanos.getAsLong();
  }

  /** The check's refusal, which is never remembered. */
  public <T> Optional<T> refusal(Supplier<Optional<T>> check) {
    if (untilNanos - nanos.getAsLong() > 0) {
      return Optional.empty();
    }
    Optional<T> refusal = check.get();
    if (refusal.isEmpty()) {
      untilNanos = nanos.getAsLong() + VALID.toNanos();
    }
    return refusal;
  }
}
