package io.mycelium.distribution.cache;

import java.time.Duration;

/**
 * Limits of a {@link ComponentDiskCache}.
 *
 * @param maxContentBytes how many bytes of content all bundles may have together
 * @param keepFreeBytes how much of the file system is left to others
 * @param maxBundles how many bundles may be in the cache
 * @param syncEveryBytes after how many bytes the data of a download is forced to disk, unless the
 *     disk is still busy with those before
 * @param maxBacklogBytes how many bytes may arrive while the disk is busy forcing; after a crash at
 *     most twice as many are hashed again
 * @param syncEvery after what time the data of a download is forced to disk
 */
public record CacheLimits(
    long maxContentBytes,
    long keepFreeBytes,
    int maxBundles,
    long syncEveryBytes,
    long maxBacklogBytes,
    Duration syncEvery) {
  /** Refuses limits that forbid everything. */
  public CacheLimits {
    if (maxContentBytes < 1 || keepFreeBytes < 0 || maxBundles < 1 || syncEveryBytes < 1) {
      throw new IllegalArgumentException(
          "cache limits must be positive: maxContentBytes=%d keepFreeBytes=%d maxBundles=%d syncEveryBytes=%d"
              .formatted(maxContentBytes, keepFreeBytes, maxBundles, syncEveryBytes));
    }
    if (maxBacklogBytes < syncEveryBytes) {
      throw new IllegalArgumentException(
          "maxBacklogBytes=%d must be at least syncEveryBytes=%d"
              .formatted(maxBacklogBytes, syncEveryBytes));
    }
  }

  /**
   * 10 GiB of content, 64 MiB left free, 4,000 bundles, forced every 4 to 16 MiB or each second.
   */
  public static CacheLimits defaults() {
    return new CacheLimits(10L << 30, 64L << 20, 4_000, 4L << 20, 16L << 20, Duration.ofSeconds(1));
  }
}
