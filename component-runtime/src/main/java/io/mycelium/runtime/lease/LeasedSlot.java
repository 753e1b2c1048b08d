package io.mycelium.runtime.lease;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Counts the users of a slot, and can revoke their use. One word holds the count and, as its sign,
 * the revocation, so that taking and returning a handle are one wait-free atomic addition each.
 *
 * <p>INVARIANT: {@link #revoke} completes only when every handle that was ever taken is given back,
 * and no handle is taken after {@code revoke} was called. A take that is refused counts for a
 * moment, which may delay the completion by that moment and never hastens it.
 */
public final class LeasedSlot {
  private static final long REVOKED = Long.MIN_VALUE;

  private final AtomicLong word = new AtomicLong();
  private final CompletableFuture<Void> unused = new CompletableFuture<>();
  private final int limit;

  /** A slot with at most this many concurrent users. */
  public LeasedSlot(int limit) {
    if (limit < 1) {
      throw new IllegalArgumentException("limit is %d, it must be at least 1".formatted(limit));
    }
    this.limit = limit;
  }

  /**
   * Takes a handle, or nothing if the slot is revoked or the limit is reached. A caller that was
   * refused for the limit may ask again; {@link #isRevoked} tells the two cases apart.
   */
  public @Nullable SlotHandle take() {
    long before = word.getAndIncrement();
    if (before >= 0 && before < limit) {
      return new SlotHandle(this);
    }
    giveBack();
    return null;
  }

  void giveBack() {
    if (word.decrementAndGet() == REVOKED) {
      unused.complete(null);
    }
  }

  /**
   * Refuses all further takes. Completes when the last handle is given back, on the thread that
   * does it; asking again gives the same answer.
   */
  public CompletableFuture<Void> revoke() {
    if ((word.getAndUpdate(value -> value | REVOKED) & ~REVOKED) == 0) {
      unused.complete(null);
    }
    return unused;
  }

  /** Whether the slot was revoked. */
  public boolean isRevoked() {
    return word.get() < 0;
  }

  /** How many handles are out; one that is about to be refused may count. */
  public int taken() {
    return (int) (word.get() & ~REVOKED);
  }

  /** The most handles that may be out. */
  public int limit() {
    return limit;
  }
}
