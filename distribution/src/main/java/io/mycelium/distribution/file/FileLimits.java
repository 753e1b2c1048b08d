package io.mycelium.distribution.file;

import java.time.Duration;

/**
 * The settings for the files of a node.
 *
 * @param maxBytes the quota of all files, also of unfinished ones
 * @param keepFreeBytes how much of the file system is left to others
 * @param retention how long a file is kept after it was last stored or needed
 * @param healAfter how long after a change of the fleet's nodes missing copies are replaced
 */
public record FileLimits(
    long maxBytes, long keepFreeBytes, Duration retention, Duration healAfter) {
  /** The shortest retention: open tasks renew their files once in this time. */
  public static final Duration MIN_RETENTION = Duration.ofHours(1);

  /** Refuses a value by its key. */
  public FileLimits {
    require(maxBytes > 0, "max-bytes", maxBytes, "1");
    require(keepFreeBytes >= 0, "keep-free", keepFreeBytes, "0");
    require(retention.compareTo(MIN_RETENTION) >= 0, "retention", retention, "1h");
    require(!healAfter.isNegative(), "heal-after", healAfter, "0s");
  }

  private static void require(boolean holds, String key, Object value, String least) {
    if (!holds) {
      throw new IllegalArgumentException(
          "mycelium.files.%s is %s, the least is %s".formatted(key, value, least));
    }
  }
}
