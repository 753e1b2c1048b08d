package io.mycelium.persistence.sql;

/**
 * How long a group of writes waits for one more. A commit costs much the same for one write as for
 * several, so under load a small group grows while writes keep coming. The size of the group before
 * is the measure of the load.
 */
final class GroupWait {
  /** One task alone has up to this many writes under way, and must never wait. */
  private static final int ALONE = 3;

  /** A larger group saves little, and leaves the node without work while it is stored. */
  private static final int ENOUGH = 16;

  private static final long NANOS_PER_WRITE = 100_000;
  private static final long MAX_GAP_NANOS = 2_000_000;
  private static final long MAX_TOTAL_NANOS = 15_000_000;

  private GroupWait() {}

  /** The wait in nanoseconds; 0 takes only a write that is there already. */
  static long nanos(int writesBefore, int writes, long waitedNanos) {
    long gap = Math.min((writesBefore - ALONE) * NANOS_PER_WRITE, MAX_GAP_NANOS);
    return writes >= ENOUGH ? 0 : Math.max(0, Math.min(gap, MAX_TOTAL_NANOS - waitedNanos));
  }
}
