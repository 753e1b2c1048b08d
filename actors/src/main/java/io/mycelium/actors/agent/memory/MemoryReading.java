package io.mycelium.actors.agent.memory;

import io.mycelium.api.Version;
import io.mycelium.runtime.memory.MemoryFigure;
import io.mycelium.runtime.memory.MemoryLimits;
import io.mycelium.runtime.memory.SlotKey;
import java.util.List;

/**
 * The latest measurement of the memory that a node's components use.
 *
 * @param limits their limits
 * @param usedBytes the memory of slots that are loading, loaded or unloading
 * @param idleBytes the part that idle slots use
 * @param leakedBytes the part that leaked slots use
 * @param evictions how many slots were evicted for memory since the node started
 * @param regretted how many of their components were loaded again within {@link
 *     MemoryKeeper#REGRET}
 * @param idleRegretted the same count for slots that were unloaded for being idle
 * @param refusals how many loads were refused for lack of memory
 * @param slots the memory of each slot
 */
public record MemoryReading(
    MemoryLimits limits,
    long usedBytes,
    long idleBytes,
    long leakedBytes,
    long evictions,
    long regretted,
    long idleRegretted,
    long refusals,
    List<SlotMemory> slots) {
  /**
   * The memory of one slot.
   *
   * @param slot the slot's key
   * @param version the version of its component
   * @param state {@code loaded}, {@code leaving} or {@code leaked}
   * @param users the number of its leases
   * @param bytes the memory that counts against the limits
   * @param figures the parts of that memory; empty for a leaked slot
   */
  public record SlotMemory(
      SlotKey slot,
      Version version,
      String state,
      int users,
      long bytes,
      List<MemoryFigure> figures) {}

  /** Copies the list. */
  public MemoryReading {
    slots = List.copyOf(slots);
  }

  /** The reading of a node that has loaded nothing yet. */
  public static MemoryReading nothingHeld(MemoryLimits limits) {
    return new MemoryReading(limits, 0, 0, 0, 0, 0, 0, 0, List.of());
  }

  /** The memory available for a new load: free memory plus that of evictable slots. */
  public long availableBytes() {
    return Math.max(0, limits.hardBytes() - (usedBytes - idleBytes));
  }
}
