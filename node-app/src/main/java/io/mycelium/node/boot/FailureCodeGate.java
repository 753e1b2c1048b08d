package io.mycelium.node.boot;

import io.mycelium.api.Version;
import io.mycelium.audit.views.VersionGate;
import io.mycelium.fleet.api.UnavailableException;
import io.mycelium.persistence.JournalUnavailableException;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Tells tasks whether every node reads the codes in their events, and stores whether they may
 * forget keys. An entity can't wait for the check, so this gives the last answer of the {@link
 * VersionGate}, and renews it in the background while it is asked. Thread-safe.
 */
final class FailureCodeGate implements BooleanSupplier {
  /** A check asks every node's entity. */
  static final Duration RENEW_AFTER = Duration.ofMinutes(1);

  private static final Version SINCE = Version.parse("0.3.0");

  private final LongSupplier nanos;
  private final Executor blocking;
  private final AtomicLong dueNanos;
  private volatile @Nullable VersionGate gate;
  private volatile boolean open;

  FailureCodeGate(LongSupplier nanos, Executor blocking) {
    this.nanos = nanos;
    this.blocking = blocking;
    this.dueNanos = new AtomicLong(nanos.getAsLong());
  }

  /** Hands over the fleet's gate, which is made after the entities. */
  void connect(VersionGate fleet) {
    gate = fleet;
  }

  @Override
  public boolean getAsBoolean() {
    VersionGate fleet = gate;
    long now = nanos.getAsLong();
    long due = dueNanos.get();
    if (fleet != null
        && now - due >= 0
        && dueNanos.compareAndSet(due, now + RENEW_AFTER.toNanos())) {
      blocking.execute(() -> open = passes(fleet));
    }
    return open;
  }

  private static boolean passes(VersionGate fleet) {
    try {
      return fleet.refusal("the code of a failure", SINCE).isEmpty();
    } catch (UnavailableException | JournalUnavailableException _) {
      return false;
    }
  }
}
