package io.mycelium.runtime.unload;

import java.lang.management.ManagementFactory;
import java.lang.ref.Reference;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import jdk.management.VirtualThreadSchedulerMXBean;

/**
 * The platform threads that carry virtual threads. A carrier that idles after a virtual thread has
 * thrown may keep that exception, and through its stack trace the classes of a component. The root
 * is the field in which the JVM passes objects to running code ({@code JavaThread::_vm_result_oop}
 * of JDK 25.0.3), which no heap dump shows; the next object passed there replaces it.
 */
public final class CarrierThreads {
  private static final Duration LIMIT = Duration.ofMillis(20);

  /** An upper bound of the scheduler's carriers. */
  private static final int MAX_CARRIERS = 256;

  private CarrierThreads() {}

  /**
   * Runs a virtual thread on all idle carriers at once, so that they drop the exception. Busy
   * carriers are left alone, since they drop it by themselves. The scheduler has more carriers than
   * may be busy while virtual threads block in files; for this moment, all may be busy.
   *
   * @return how many carriers have run such a thread
   */
  public static synchronized int turn() throws InterruptedException {
    VirtualThreadSchedulerMXBean scheduler =
        ManagementFactory.getPlatformMXBean(VirtualThreadSchedulerMXBean.class);
    int usual = scheduler.getParallelism();
    int count = Math.clamp(scheduler.getPoolSize(), usual, MAX_CARRIERS);
    scheduler.setParallelism(count);
    try {
      return turn(count);
    } finally {
      scheduler.setParallelism(usual);
    }
  }

  private static int turn(int count) throws InterruptedException {
    // The threads spin, and each needs its turn on a processor.
    Duration limit =
        LIMIT.multipliedBy(Math.ceilDiv(count, Runtime.getRuntime().availableProcessors()));
    long deadline = System.nanoTime() + limit.toNanos();
    AtomicInteger missing = new AtomicInteger(count);
    List<Thread> turns = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      turns.add(
          Thread.ofVirtual()
              .name("turn of a carrier thread")
              .inheritInheritableThreadLocals(false)
              .start(() -> spin(missing, deadline)));
    }
    for (Thread turn : turns) {
      if (!turn.join(limit)) {
        break;
      }
    }
    return count - missing.get();
  }

  /**
   * Occupies a carrier, so that the next thread needs another. Compiled code would allocate without
   * asking the JVM, so this creates an object for which it must ask: an array of arrays.
   */
  private static void spin(AtomicInteger missing, long deadline) {
    byte[][] made = new byte[missing.getAndDecrement() + 1][1];
    try {
      while (missing.get() > 0 && System.nanoTime() - deadline < 0) {
        Thread.onSpinWait();
      }
    } finally {
      Reference.reachabilityFence(made);
    }
  }
}
