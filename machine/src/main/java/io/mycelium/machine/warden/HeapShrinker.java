package io.mycelium.machine.warden;

import com.sun.management.HotSpotDiagnosticMXBean;
import io.mycelium.distribution.Deadline;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryUsage;
import java.time.Duration;
import java.util.Objects;

/**
 * Returns to the system the heap that a burst of work has left. The serial collector shrinks its
 * heap only in a full collection, which it puts off until the heap is at its limit.
 */
public final class HeapShrinker {
  private static final Duration PERIOD = Duration.ofSeconds(20);

  /** A full collection of more live data could pause a node for longer than its peers wait. */
  private static final long MAX_LIVE_BYTES = 256L << 20;

  /** The heap grows without full collections, so all that is in use may be live by now. */
  private static final long MAX_USED_BYTES = 512L << 20;

  private static final long MIN_GAIN_BYTES = 16L << 20;
  private static final long SMALL_HEAP_BYTES = 96L << 20;

  private static final int QUIET_FREE_PERCENT = 20;

  /** The JVM's own 70 % would leave a heap of five times the live data. */
  private static final int BUSY_FREE_PERCENT = 40;

  private HeapShrinker() {}

  /**
   * The heap at one time.
   *
   * @param size its committed bytes
   * @param used the bytes in use now, with garbage
   * @param live the bytes in use after the last full collection
   * @param collections how many collections there have been
   */
  record Heap(long size, long used, long live, long collections) {
    boolean isQuiet(Heap periodAgo) {
      return collections - periodAgo.collections <= 2;
    }

    /** Whether the heap has grown beyond its size after the last shrinking, and is quiet now. */
    boolean shouldShrink(Heap periodAgo, long shrunkSize) {
      return isQuiet(periodAgo) && canReturnTo(shrunkSize);
    }

    /** Whether the heap is larger than even a busy process needs. */
    boolean shouldCollect(long shrunkSize) {
      return size > Math.max(SMALL_HEAP_BYTES, 3 * live) && canReturnTo(shrunkSize);
    }

    private boolean canReturnTo(long shrunkSize) {
      return size - shrunkSize > Math.max(MIN_GAIN_BYTES, shrunkSize / 4)
          && live <= MAX_LIVE_BYTES
          && used <= MAX_USED_BYTES;
    }
  }

  /** Watches the heap of this process until the process ends. */
  public static void start() {
    start(() -> {});
  }

  /** The same; {@code dropCaches} runs before the heap of the quiet process is shrunk. */
  static void start(Runnable dropCaches) {
    long initialSize = Runtime.getRuntime().totalMemory();
    Thread.ofPlatform().daemon().name("heap-shrinker").start(() -> watch(initialSize, dropCaches));
  }

  private static void watch(long initialSize, Runnable dropCaches) {
    long shrunkSize = initialSize;
    Heap before = new Heap(initialSize, 0, 0, 0);
    try {
      while (true) {
        Deadline.pause(PERIOD);
        Heap now = heap();
        if (now.shouldShrink(before, shrunkSize)) {
          dropCaches.run();
          shrunkSize = shrink(QUIET_FREE_PERCENT);
        } else if (!now.isQuiet(before) && now.shouldCollect(initialSize)) {
          // The work on the event log that follows a burst keeps a process busy for minutes.
          var _ = shrink(BUSY_FREE_PERCENT);
          shrunkSize = initialSize;
        }
        before = heap();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private static Heap heap() {
    Runtime runtime = Runtime.getRuntime();
    return new Heap(
        runtime.totalMemory(),
        runtime.totalMemory() - runtime.freeMemory(),
        ManagementFactory.getMemoryPoolMXBeans().stream()
            .map(MemoryPoolMXBean::getCollectionUsage)
            .filter(Objects::nonNull)
            .mapToLong(MemoryUsage::getUsed)
            .sum(),
        ManagementFactory.getGarbageCollectorMXBeans().stream()
            .mapToLong(GarbageCollectorMXBean::getCollectionCount)
            .sum());
  }

  /** Collects, leaves at most this much of the old generation free, and returns the new size. */
  static long shrink(int freePercent) {
    HotSpotDiagnosticMXBean jvm =
        ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
    String min = jvm.getVMOption("MinHeapFreeRatio").getValue();
    String max = jvm.getVMOption("MaxHeapFreeRatio").getValue();
    jvm.setVMOption("MinHeapFreeRatio", "0");
    jvm.setVMOption("MaxHeapFreeRatio", Integer.toString(freePercent));
    System.gc();
    jvm.setVMOption("MaxHeapFreeRatio", max);
    jvm.setVMOption("MinHeapFreeRatio", min);
    return Runtime.getRuntime().totalMemory();
  }
}
