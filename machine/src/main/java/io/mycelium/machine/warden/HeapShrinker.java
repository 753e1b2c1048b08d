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
 * heap only in a full collection, and a quiet process never needs one.
 */
public final class HeapShrinker {
  private static final Duration PERIOD = Duration.ofSeconds(20);

  /** A full collection of more live data could pause a node for longer than its peers wait. */
  private static final long MAX_LIVE_BYTES = 256L << 20;

  /** The heap grows without full collections, so all that is in use may be live by now. */
  private static final long MAX_USED_BYTES = 512L << 20;

  private static final long MIN_GAIN_BYTES = 16L << 20;
  private static final long SMALL_HEAP_BYTES = 96L << 20;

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
    /** Whether the heap has grown beyond its size after the last shrinking, and is quiet now. */
    boolean shouldShrink(Heap periodAgo, long shrunkSize) {
      return collections - periodAgo.collections <= 2
          && size - shrunkSize > Math.max(MIN_GAIN_BYTES, shrunkSize / 4)
          && live <= MAX_LIVE_BYTES
          && used <= MAX_USED_BYTES;
    }

    /** Whether most of the heap has filled since a full collection, which would be short. */
    boolean shouldCollect() {
      return used > Math.max(SMALL_HEAP_BYTES, 2 * live) && used <= MAX_USED_BYTES;
    }
  }

  /** Watches the heap of this process until the process ends. */
  public static void start() {
    startThread(false);
  }

  /**
   * Like {@link #start}, and also collects under load. The pages that pass through the journal's
   * cache would otherwise grow the heap to its limit.
   */
  static void startForWarden() {
    startThread(true);
  }

  private static void startThread(boolean underLoad) {
    long initialSize = Runtime.getRuntime().totalMemory();
    Thread.ofPlatform().daemon().name("heap-shrinker").start(() -> watch(initialSize, underLoad));
  }

  private static void watch(long initialSize, boolean underLoad) {
    long shrunkSize = initialSize;
    Heap before = new Heap(initialSize, 0, 0, 0);
    try {
      while (true) {
        Deadline.pause(PERIOD);
        if (heap().shouldShrink(before, shrunkSize)) {
          shrunkSize = shrink();
        } else if (underLoad && heap().shouldCollect()) {
          System.gc();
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

  /** Collects, leaves less free space than a busy process should have, and returns the new size. */
  static long shrink() {
    HotSpotDiagnosticMXBean jvm =
        ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
    String min = jvm.getVMOption("MinHeapFreeRatio").getValue();
    String max = jvm.getVMOption("MaxHeapFreeRatio").getValue();
    jvm.setVMOption("MinHeapFreeRatio", "0");
    jvm.setVMOption("MaxHeapFreeRatio", "20");
    System.gc();
    jvm.setVMOption("MaxHeapFreeRatio", max);
    jvm.setVMOption("MinHeapFreeRatio", min);
    return Runtime.getRuntime().totalMemory();
  }
}
