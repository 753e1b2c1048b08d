package io.mycelium.actors.release;

import com.typesafe.config.Config;
import io.mycelium.distribution.release.ReleaseLog;

/** The setting that says at which size the release log is full. */
public final class ReleaseLogLimit {
  private static final String KEY = "mycelium.release-log.max-bytes";

  private ReleaseLogLimit() {}

  /** The limit in bytes; refuses one that this JVM's heap could not hold. */
  public static long from(Config config) {
    return checked(config.getBytes(KEY), ReleaseLog.READABLE_BYTES);
  }

  static long checked(long bytes, long readableBytes) {
    if (bytes < ReleaseLog.MAX_BYTES || bytes > ReleaseLog.CEILING_BYTES) {
      throw new IllegalArgumentException(
          "%s is %d bytes; set it to between %d and %d MiB"
              .formatted(KEY, bytes, ReleaseLog.MAX_BYTES >> 20, ReleaseLog.CEILING_BYTES >> 20));
    }
    if (bytes > readableBytes) {
      // The collector keeps a part of -Xmx for itself.
      long heapMiB = (bytes >> 20) * (ReleaseLog.HEAP_PER_BYTE + 1);
      throw new IllegalArgumentException(
          "%s is %d MiB, and this heap holds a log of %d MiB; start the fleet with MYCELIUM_HEAP=%dm"
              .formatted(KEY, bytes >> 20, readableBytes >> 20, heapMiB));
    }
    return bytes;
  }
}
