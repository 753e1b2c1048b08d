package io.mycelium.cli.output;

import java.util.function.LongSupplier;

/**
 * Keeps the heap of long work near its live data. The serial collector lets the heap grow to its
 * limit before it collects the old generation, which the buffers of transfers fill with garbage.
 */
final class HeapGrowth {
  private static final long MAX_GROWTH_BYTES = 4L << 20;

  /** The work gets at least this many times the duration of a collection before the next one. */
  private static final int WORK_FACTOR = 5;

  private final LongSupplier heapBytes;
  private final LongSupplier nanos;
  private final Runnable collect;
  private long collectedBytes;
  private long nextNanos;

  HeapGrowth(LongSupplier heapBytes, LongSupplier nanos, Runnable collect) {
    this.heapBytes = heapBytes;
    this.nanos = nanos;
    this.collect = collect;
    this.collectedBytes = heapBytes.getAsLong();
    this.nextNanos = nanos.getAsLong();
  }

  static HeapGrowth ofProcess() {
    return new HeapGrowth(Runtime.getRuntime()::totalMemory, System::nanoTime, System::gc);
  }

  /** Collects if the heap has grown since the last collection. */
  synchronized void check() {
    long begun = nanos.getAsLong();
    if (begun - nextNanos >= 0 && heapBytes.getAsLong() - collectedBytes > MAX_GROWTH_BYTES) {
      collect.run();
      collectedBytes = heapBytes.getAsLong();
      long ended = nanos.getAsLong();
      nextNanos = ended + WORK_FACTOR * (ended - begun);
    }
  }
}
