package io.mycelium.runtime;

import org.jspecify.annotations.Nullable;

/**
 * The resources that the program of an attempt has used. A figure is null if it is unknown.
 *
 * @param processorMs of all its processes, those that have exited included
 * @param processorSampled whether that is the last sample, and not the count of a control group
 * @param memorySampled whether the peak is the largest sample
 * @param adopted whether an earlier JVM has started the program
 */
public record AttemptUsage(
    @Nullable Long durationMs,
    @Nullable Long processorMs,
    @Nullable Long peakMemoryBytes,
    boolean processorSampled,
    boolean memorySampled,
    boolean adopted) {
  private static final long SHORT_MS = 100;

  /** Drops the impossible figures of a faulty node. */
  public AttemptUsage {
    durationMs = atLeast(0, durationMs);
    processorMs = atLeast(0, processorMs);
    peakMemoryBytes = atLeast(1, peakMemoryBytes);
    processorSampled &= processorMs != null;
    memorySampled &= peakMemoryBytes != null;
  }

  /** Whether a program has run for less than 0.1 s; false if it was not measured. */
  public static boolean isShort(@Nullable AttemptUsage usage) {
    return usage != null && usage.durationMs() != null && usage.durationMs() < SHORT_MS;
  }

  private static @Nullable Long atLeast(long least, @Nullable Long figure) {
    return figure == null || figure < least ? null : figure;
  }
}
