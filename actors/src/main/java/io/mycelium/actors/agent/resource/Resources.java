package io.mycelium.actors.agent.resource;

import io.mycelium.actors.spore.CardCapacity;

/** The machine's current load and free resources. Calls ask the OS and may block briefly. */
public interface Resources {
  /** Takes a reading. */
  Sample sample();

  /**
   * One reading.
   *
   * @param cpuLoad the part of all processors that is busy, from 0 to 1
   * @param memoryFreeBytes the memory still available to components and tasks
   * @param memoryTotalBytes the total memory available to them
   * @param diskFreeBytes room for bundles
   */
  record Sample(double cpuLoad, long memoryFreeBytes, long memoryTotalBytes, long diskFreeBytes) {
    /** The reading as the capacity on a node's card. */
    CardCapacity card(double averageLoad) {
      long total = Math.max(0, memoryTotalBytes);
      return new CardCapacity(
          (int) Math.round((1 - Math.clamp(averageLoad, 0, 1)) * CardCapacity.FULL_PERMILLE),
          Math.clamp(memoryFreeBytes, 0, total),
          total,
          Math.max(0, diskFreeBytes));
    }
  }
}
