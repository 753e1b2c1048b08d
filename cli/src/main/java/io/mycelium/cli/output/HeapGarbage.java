package io.mycelium.cli.output;

import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * Keeps the heap of long work near its live data. The serial collector lets the heap grow to its
 * limit before it collects the old generation, which the buffers of transfers fill with garbage.
 */
final class HeapGarbage {
  /** Shorter work is never interrupted by a collection. */
  static final Duration FIRST_CHECK = Duration.ofMillis(500);

  /** The work gets at least this many times the duration of a collection before the next one. */
  private static final int WORK_FACTOR = 5;

  /**
   * The young generation is a third of the heap, so less is free only if the old one is nearly
   * full.
   */
  private static final int MIN_FREE_DIVISOR = 5;

  private final BooleanSupplier isFull;
  private final LongSupplier nanos;
  private final Runnable collect;
  private long nextNanos;

  HeapGarbage(BooleanSupplier isFull, LongSupplier nanos, Runnable collect) {
    this.isFull = isFull;
    this.nanos = nanos;
    this.collect = collect;
    this.nextNanos = nanos.getAsLong() + FIRST_CHECK.toNanos();
  }

  static HeapGarbage ofProcess() {
    Runtime jvm = Runtime.getRuntime();
    return new HeapGarbage(
        () -> jvm.freeMemory() < jvm.totalMemory() / MIN_FREE_DIVISOR,
        System::nanoTime,
        System::gc);
  }

  /** Collects if the heap is about to grow. */
  synchronized void check() {
    long begun = nanos.getAsLong();
    if (begun - nextNanos >= 0 && isFull.getAsBoolean()) {
      collect.run();
      long ended = nanos.getAsLong();
      nextNanos = ended + WORK_FACTOR * (ended - begun);
    }
  }
}
