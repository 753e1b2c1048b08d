package io.mycelium.audit.views;

import io.mycelium.fleet.api.Outcome;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The cached answer to whether the fleet has one version. A check asks every node's entity, so
 * callers that come together share one. Thread-safe.
 */
final class GateAnswer {
  /** How long a pass stands for callers that wait. A refusal is always checked again. */
  static final Duration PASS_HOLDS = Duration.ofSeconds(5);

  /** How often an open gate is checked in the background. */
  static final Duration RENEW_AFTER = Duration.ofMinutes(1);

  private final Supplier<Optional<Outcome.Refused>> check;
  private final LongSupplier nanos;
  private final AtomicLong renewalNanos;
  private final AtomicLong checks = new AtomicLong();
  private volatile boolean open;
  private long passEndNanos;
  private Optional<Outcome.Refused> last = Optional.empty();

  GateAnswer(Supplier<Optional<Outcome.Refused>> check, LongSupplier nanos) {
    this.check = check;
    this.nanos = nanos;
    this.passEndNanos = nanos.getAsLong();
    this.renewalNanos = new AtomicLong(passEndNanos);
  }

  /** The current answer. Blocks. */
  Optional<Outcome.Refused> refusal() {
    long checksAtArrival = checks.get();
    synchronized (this) {
      if (checks.get() == checksAtArrival && nanos.getAsLong() - passEndNanos >= 0) {
        last = check.get();
        checks.incrementAndGet();
        long now = nanos.getAsLong();
        passEndNanos = last.isEmpty() ? now + PASS_HOLDS.toNanos() : now;
        // An outage says nothing about versions, so the earlier answer stands.
        boolean known = last.isEmpty() || last.get().reason() != Outcome.Reason.UNAVAILABLE;
        open = known ? last.isEmpty() : open;
        renewalNanos.set(now + RENEW_AFTER.toNanos());
      }
      return last;
    }
  }

  /** Whether the last check passed. A pass is renewed in the background. */
  boolean isOpen(Executor background) {
    long now = nanos.getAsLong();
    long due = renewalNanos.get();
    if (open && now - due >= 0 && renewalNanos.compareAndSet(due, now + RENEW_AFTER.toNanos())) {
      background.execute(this::refusal);
    }
    return open;
  }
}
