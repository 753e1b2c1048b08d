package io.mycelium.distribution.source;

import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Lets the publishers of one repository take turns, although a registry has no conditional write.
 *
 * <p>It is the fast path of Lamport's mutual exclusion, on two tags: a writer signs the claim,
 * takes the lock if that is unchanged, and has its turn if the claim is still its own. Of writers
 * that overlap, at most one passes. A lock that stays the same for a lease is abandoned, so a
 * holder begins no write after half of that time.
 */
final class RegistryLock {
  static final Duration LEASE = Duration.ofSeconds(20);
  static final String CLAIM = "releases.claim";
  static final String LOCK = "releases.lock";
  static final String FREE = "";

  /** How often a held lock is read within one lease. */
  private static final int POLLS = 40;

  /** Tags that each hold a text; one that was never written is {@link #FREE}. */
  interface Tags {
    String read(String tag);

    void write(String tag, String text);
  }

  private final Tags tags;
  private final Duration lease;
  private final LongSupplier nanos;
  private final Consumer<Duration> pause;

  RegistryLock(Tags tags, Duration lease, LongSupplier nanos, Consumer<Duration> pause) {
    this.tags = tags;
    this.lease = lease;
    this.nanos = nanos;
    this.pause = pause;
  }

  /**
   * Waits for the lock, and makes the writes if the condition holds then. After a failure the lock
   * is left to expire, since the write may still arrive.
   *
   * @return false if another writer was in the way, or the time was too short for all writes
   */
  boolean writeIf(BooleanSupplier condition, List<Runnable> writes) {
    UUID id = UUID.randomUUID();
    String own = id.toString();
    String seen = awaitFree(id);
    long end = nanos.getAsLong() + lease.toNanos() / 2;
    tags.write(CLAIM, own);
    if (!tags.read(LOCK).equals(seen)) {
      return false;
    }
    tags.write(LOCK, own);
    if (!tags.read(CLAIM).equals(own)) {
      return false;
    }
    boolean holds = condition.getAsBoolean();
    for (Runnable write : holds ? writes : List.<Runnable>of()) {
      if (nanos.getAsLong() - end > 0) {
        return false;
      }
      write.run();
    }
    // The next holder may have read the tags before a late write arrived.
    if (nanos.getAsLong() - end > 0) {
      return false;
    }
    tags.write(LOCK, FREE);
    return holds;
  }

  /** Returns the text of a lock that is free or abandoned. */
  private String awaitFree(UUID id) {
    // Writers that wait for the same lock must not all take it at one moment.
    long patience =
        lease.toNanos() + Math.floorMod(id.getLeastSignificantBits(), lease.toNanos() / 2);
    String holder = tags.read(LOCK);
    long since = nanos.getAsLong();
    while (!holder.equals(FREE) && nanos.getAsLong() - since < patience) {
      pause.accept(lease.dividedBy(POLLS));
      String now = tags.read(LOCK);
      if (!now.equals(holder)) {
        holder = now;
        since = nanos.getAsLong();
      }
    }
    return holder;
  }
}
