package io.mycelium.runtime.memory;

/**
 * The memory of a slot; a slot with external programs has a second entry for them.
 *
 * @param slot the slot
 * @param bytes its size
 * @param leases the number of its leases; a leased slot is in use, and so are programs that outlive
 *     it
 */
public record MemoryUsage(SlotKey slot, long bytes, int leases) {
  /** Refuses negative numbers. */
  public MemoryUsage {
    if (bytes < 0 || leases < 0) {
      throw new IllegalArgumentException(
          "usage of %s is %d bytes and %d leases".formatted(slot, bytes, leases));
    }
  }

  /** Whether the slot has no lease. */
  public boolean idle() {
    return leases == 0;
  }
}
