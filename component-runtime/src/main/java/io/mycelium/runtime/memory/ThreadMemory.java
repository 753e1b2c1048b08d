package io.mycelium.runtime.memory;

import com.sun.management.HotSpotDiagnosticMXBean;
import java.lang.management.ManagementFactory;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Counts the platform threads that components have started outside their context, by the name of
 * their class loader: that of the thread's own class, or else its context class loader. Both are
 * inherited, so a thread that a component's library starts counts for the component.
 *
 * <p>Threads are counted only on request, and without running any code of a component.
 */
public final class ThreadMemory {
  /** The usual stack use of a thread that has done some work, plus the JVM's overhead for it. */
  private static final long USUAL_BYTES = 128L << 10;

  private final Predicate<ClassLoader> ofSlots;
  private volatile Map<String, Integer> counted = Map.of();
  private volatile boolean wanted;

  /**
   * Creates the counter without counting.
   *
   * @param ofSlots whether a class loader is that of a slot
   */
  public ThreadMemory(Predicate<ClassLoader> ofSlots) {
    this.ofSlots = ofSlots;
  }

  /** A loader's number of threads at the last count. Requests a new count. */
  public int of(String loader) {
    wanted = true;
    return counted.getOrDefault(loader, 0);
  }

  /**
   * The bytes counted for each platform thread, never more than the stack size. A waiting thread
   * was measured at 84 KB, and one that had read a file at 111 KB.
   */
  public static long bytesEach() {
    String kibibytes =
        ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class)
            .getVMOption("ThreadStackSize")
            .getValue();
    long bytes = Long.parseLong(kibibytes) << 10;
    return bytes > 0 ? Math.min(bytes, USUAL_BYTES) : USUAL_BYTES;
  }

  /** Counts if that was requested since the last count. */
  public void countIfWanted() {
    if (!wanted) {
      return;
    }
    wanted = false;
    Map<String, Integer> found = new HashMap<>();
    for (Thread thread : platformThreads()) {
      String loader = thread == null ? null : slotOf(thread);
      if (loader != null) {
        found.merge(loader, 1, Integer::sum);
      }
    }
    counted = Map.copyOf(found);
  }

  private static @Nullable Thread[] platformThreads() {
    ThreadGroup root = Thread.currentThread().getThreadGroup();
    while (root.getParent() != null) {
      root = root.getParent();
    }
    // More threads may start meanwhile; those that do not fit are silently left out.
    @Nullable Thread[] threads = new Thread[root.activeCount() * 2 + 16];
    root.enumerate(threads);
    return threads;
  }

  private @Nullable String slotOf(Thread thread) {
    ClassLoader own = thread.getClass().getClassLoader();
    // A component's class may override getContextClassLoader(), so it is not called.
    return own == null || ThreadMemory.class.getClassLoader().equals(own)
        ? slotAbove(thread.getContextClassLoader())
        : slotAbove(own);
  }

  private @Nullable String slotAbove(@Nullable ClassLoader loader) {
    for (ClassLoader each = loader; each != null; each = each.getParent()) {
      if (ofSlots.test(each)) {
        return each.getName();
      }
    }
    return null;
  }
}
