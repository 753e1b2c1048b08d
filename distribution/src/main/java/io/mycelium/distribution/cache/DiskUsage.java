package io.mycelium.distribution.cache;

/**
 * The disk usage of a cache.
 *
 * @param bundles how many bundles are complete
 * @param contentBytes the content bytes of the complete bundles
 * @param diskBytes the disk bytes of that content, with shared files and extents counted once
 * @param fileBytes the length of all their files: content, manifest and notes, each once
 * @param distinctBytes the content with each chunk counted once, however many bundles have it
 * @param setAsideBytes the space reserved for incomplete bundles, and the unpacked copies of loaded
 *     programs and of images
 * @param limitBytes the most content of all bundles together
 */
public record DiskUsage(
    int bundles,
    long contentBytes,
    long diskBytes,
    long fileBytes,
    long distinctBytes,
    long setAsideBytes,
    long limitBytes) {
  /** The bytes that sharing between bundles saves. */
  public long sharedBytes() {
    return contentBytes - diskBytes;
  }

  /** The bytes of chunks that are on the disk more than once. */
  public long duplicateBytes() {
    return diskBytes - distinctBytes;
  }
}
