package io.mycelium.actors.release;

import com.typesafe.config.Config;
import io.mycelium.distribution.release.ReleaseLog;

/** The setting that says at which size the release log is full. */
public final class ReleaseLogLimit {
  private static final String KEY = "mycelium.release-log.max-bytes";

  private ReleaseLogLimit() {}

  /** The limit in bytes. */
  public static long from(Config config) {
    return checked(config.getBytes(KEY));
  }

  static long checked(long bytes) {
    if (bytes < ReleaseLog.MIN_BYTES || bytes > ReleaseLog.CEILING_BYTES) {
      throw new IllegalArgumentException(
          "%s is %d bytes; set it to between %d MiB and %d GiB"
              .formatted(KEY, bytes, ReleaseLog.MIN_BYTES >> 20, ReleaseLog.CEILING_BYTES >> 30));
    }
    return bytes;
  }
}
