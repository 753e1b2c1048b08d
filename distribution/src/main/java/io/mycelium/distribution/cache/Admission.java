package io.mycelium.distribution.cache;

import io.mycelium.distribution.bundle.ContentLayout;
import io.mycelium.distribution.cache.CacheException.Reason;
import java.io.IOException;
import java.nio.file.Path;

/**
 * Computes how much room a bundle lacks, within the cache's limits and on the disk, and refuses a
 * bundle that does not fit.
 *
 * @param folder the cache's folder
 * @param limits the cache's limits
 * @param freeSpace reports the disk's free space
 */
record Admission(Path folder, CacheLimits limits, FreeSpace freeSpace) {
  /** The bytes that the limit and the disk lack; 0 or less when there is room. */
  long shortBytes(long usedBytes, long comingBytes, long reservedBytes) throws IOException {
    return Math.max(
        usedBytes + comingBytes - limits.maxContentBytes(),
        shortOnDisk(comingBytes, reservedBytes));
  }

  /** The bytes that the disk lacks, in addition to those already reserved. */
  long shortOnDisk(long neededBytes, long reservedBytes) throws IOException {
    return neededBytes + reservedBytes + limits.keepFreeBytes() - freeSpace.usableBytes(folder);
  }

  /** By how many bundles one more would exceed the limit. */
  int shortBundles(int bundles) {
    return bundles + 1 - limits.maxBundles();
  }

  /**
   * Refuses a bundle that would exceed the cache's limits; {@code held} says why the cached bundles
   * can't be evicted.
   *
   * @param comingBytes the bytes that the bundle adds to the cache
   */
  void checkLimits(
      ContentLayout layout, long comingBytes, int bundles, long usedBytes, String held) {
    if (usedBytes + comingBytes > limits.maxContentBytes()) {
      throw new CacheException(
          Reason.LIMIT,
          "%s does not fit into the cache: needed=%d used=%d maxContentBytes=%d, held by %s: unload, unpin or raise mycelium.cache.max-bytes"
              .formatted(layout.name(), comingBytes, usedBytes, limits.maxContentBytes(), held));
    }
    if (bundles >= limits.maxBundles()) {
      throw new CacheException(
          Reason.LIMIT,
          "the cache has %d bundles, maxBundles=%d, held by %s: unload or unpin some"
              .formatted(bundles, limits.maxBundles(), held));
    }
  }

  /** Refuses bytes for which the disk has no room in addition to those already reserved. */
  void checkSpace(ContentLayout layout, long neededBytes, long reservedBytes, String held)
      throws IOException {
    long free = freeSpace.usableBytes(folder);
    if (neededBytes > free - reservedBytes - limits.keepFreeBytes()) {
      throw new CacheException(
          Reason.DISK_FULL,
          "no space for %s: needed=%d free=%d reserved=%d keepFreeBytes=%d, held by %s: free space on the file system of %s"
              .formatted(
                  layout.name(),
                  neededBytes,
                  free,
                  reservedBytes,
                  limits.keepFreeBytes(),
                  held,
                  folder));
    }
  }
}
