package io.mycelium.actors.capability;

/**
 * The file system of a node's directory.
 *
 * @param keepFreeBytes the space that the files of tasks must leave free
 * @param cacheBytes the limit of its bundle cache; 0 if it does not tell
 */
public record NodeDisk(long freeBytes, long totalBytes, long keepFreeBytes, long cacheBytes) {
  /** A change of less than this fraction of the room is not reported. */
  private static final int STEP_SHARE = 16;

  private static final long MIN_STEP_BYTES = 16L << 20;

  /** A disk without the limit of the cache. */
  public NodeDisk(long freeBytes, long totalBytes, long keepFreeBytes) {
    this(freeBytes, totalBytes, keepFreeBytes, 0);
  }

  /** The space that the files of tasks may still take; negative below the reserve. */
  public long roomBytes() {
    return freeBytes - keepFreeBytes;
  }

  /** Whether the node refuses every file, and so every input, output and log. */
  public boolean full() {
    return roomBytes() <= 0;
  }

  /** The value to report after a reading. Small changes are ignored, so an idle node is silent. */
  public NodeDisk orChanged(NodeDisk now) {
    long step = Math.max(MIN_STEP_BYTES, roomBytes() / STEP_SHARE);
    return now.full() == full()
            && now.keepFreeBytes == keepFreeBytes
            && Math.abs(now.freeBytes - freeBytes) < step
            && Math.abs(now.totalBytes - totalBytes) < step
        ? this
        : now;
  }
}
