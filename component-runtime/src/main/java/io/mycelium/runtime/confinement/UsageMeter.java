package io.mycelium.runtime.confinement;

import io.mycelium.runtime.AttemptUsage;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Measures the usage of one program, by its control group or else by samples. Memory is what the
 * program's limit counts, so without the cached pages of files; but a group's peak includes those
 * that no sample saw. Not thread-safe.
 */
public final class UsageMeter {
  /** Samples of large programs take at most this fraction of the time. */
  private static final int SAMPLING_SHARE = 20;

  /** A group's peak counts while its caches stay below this fraction of it, or are small. */
  private static final int CACHE_SHARE = 10;

  private static final long SMALL_CACHE_BYTES = 4L << 20;

  private final Confinement.Held group;
  private final long earlierMs;
  private final LongSupplier nanos;
  private final long begunNanos;
  private long sampleAtNanos;
  private @Nullable Long processorMs;
  private @Nullable Long endedNanos;
  private long memoryBytes;
  private long cachedBytes;

  /**
   * The meter of a program that begins now.
   *
   * @param earlierMs the processor time in the sampled processes that is not the program's
   */
  public UsageMeter(Confinement.Held group, long earlierMs, LongSupplier nanos) {
    this.earlierMs = earlierMs;
    this.group = group;
    this.nanos = nanos;
    this.begunNanos = nanos.getAsLong();
    this.sampleAtNanos = begunNanos;
  }

  /** Samples these processes and their descendants, unless that is not due. */
  public void sample(List<ProcessHandle> roots) {
    long now = nanos.getAsLong();
    if (now - sampleAtNanos < 0) {
      return;
    }
    Confinement.Counts counts = group.counts();
    cachedBytes = Math.max(cachedBytes, counts.cachedBytes());
    long usedMs =
        counts.processorMs() == null
            ? Math.max(0, roots.stream().mapToLong(ProcessUsage::processorMs).sum() - earlierMs)
            : 0;
    // A sum that would be a new peak counts shared pages once.
    long exactAbove = roots.size() == 1 ? memoryBytes : 0;
    long bytes =
        roots.stream().mapToLong(root -> ProcessUsage.of(root, exactAbove).memoryBytes()).sum();
    // Without memory, the processes have exited, or the system does not show them.
    if (bytes > 0) {
      saw(bytes);
      processorMs = processorMs == null ? usedMs : Math.max(processorMs, usedMs);
    }
    sampleAtNanos = now + (nanos.getAsLong() - now) * SAMPLING_SHARE;
  }

  /** Takes a measurement of memory that was made elsewhere. */
  public void saw(long bytes) {
    memoryBytes = Math.max(memoryBytes, bytes);
  }

  /** Ends the duration at this reading of the clock, unless it has ended. */
  public void endAt(long atNanos) {
    if (endedNanos == null) {
      endedNanos = atNanos;
    }
  }

  /**
   * The usage so far; to be read before the group is closed.
   *
   * @param adoptedRan how long the program has run in all, if an earlier JVM has started it
   */
  public AttemptUsage usage(Optional<Duration> adoptedRan) {
    long now = nanos.getAsLong();
    long ranNanos =
        adoptedRan.map(Duration::toNanos).orElse(now - begunNanos)
            - (endedNanos == null ? 0 : now - endedNanos);
    Confinement.Counts counts = group.counts();
    boolean adopted = adoptedRan.isPresent();
    Long peak = counts.peakBytes();
    boolean peakCounts =
        peak != null
            && (group.shortage().equals(Optional.of(Confinement.Shortage.MEMORY))
                || (!adopted
                    && Math.max(cachedBytes, counts.cachedBytes())
                        <= Math.max(SMALL_CACHE_BYTES, peak / CACHE_SHARE)));
    // The peak of an adopted program may lie before the first sample.
    Long sampledPeak = adopted ? null : Long.valueOf(memoryBytes);
    return new AttemptUsage(
        Math.ceilDiv(Math.max(0, ranNanos), 1_000_000),
        counts.processorMs() == null ? processorMs : counts.processorMs(),
        peakCounts ? peak : sampledPeak,
        counts.processorMs() == null,
        !peakCounts,
        adopted);
  }
}
