package io.mycelium.distribution.file;

import org.jspecify.annotations.Nullable;

/**
 * A file on one node. Times are in milliseconds since the epoch.
 *
 * @param keptAtMs when its retention began
 * @param storedAtMs see {@link #lastStoredMs}; null if it equals {@code keptAtMs}
 */
public record FileCopy(StoredFile file, long keptAtMs, @Nullable Long storedAtMs) {
  /** A copy with these two times. */
  public static FileCopy of(StoredFile file, long keptAtMs, long lastStoredMs) {
    return new FileCopy(file, keptAtMs, lastStoredMs == keptAtMs ? null : lastStoredMs);
  }

  /**
   * When a client or new work last stored the file or asked to keep it. Erasures go by this time,
   * so neither a renewal nor a copy between nodes changes it.
   */
  public long lastStoredMs() {
    return storedAtMs == null ? keptAtMs : storedAtMs;
  }

  /** A copy of another file with the same times. */
  public FileCopy withFile(StoredFile other) {
    return new FileCopy(other, keptAtMs, storedAtMs);
  }

  /** This copy with the later of each time. */
  public FileCopy merged(FileCopy other) {
    return of(
        file, Math.max(keptAtMs, other.keptAtMs), Math.max(lastStoredMs(), other.lastStoredMs()));
  }

  /** This copy, last stored later than this time. */
  public FileCopy storedAfter(long timeMs) {
    return of(file, keptAtMs, Math.max(lastStoredMs(), timeMs + 1));
  }

  /** Merges a new copy. A future time advances too, since a running erasure may have adopted it. */
  FileCopy storedAgain(FileCopy fresh) {
    return (lastStoredMs() > fresh.keptAtMs ? storedAfter(lastStoredMs()) : this).merged(fresh);
  }

  /** This copy with a retention that begins no later than this time. */
  FileCopy keptBy(long timeMs) {
    return of(file, Math.min(keptAtMs, timeMs), lastStoredMs());
  }
}
