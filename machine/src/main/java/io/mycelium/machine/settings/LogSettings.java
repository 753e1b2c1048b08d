package io.mycelium.machine.settings;

import com.typesafe.config.Config;
import java.time.Duration;

/**
 * The limits of the logs of attempts.
 *
 * @param attemptBytes the size of one attempt's log
 * @param totalBytes the size of all finished logs in a node's folder
 * @param keep how long a log is kept after its attempt has ended
 */
public record LogSettings(long attemptBytes, long totalBytes, Duration keep) {
  private static final String ATTEMPT = "mycelium.logs.max-attempt-size";
  private static final String TOTAL = "mycelium.logs.max-total-size";
  private static final String KEEP = "mycelium.files.retention";

  /** Refuses values out of range. */
  public LogSettings {
    if (attemptBytes < 1 << 20 || attemptBytes > 1 << 30) {
      throw new IllegalArgumentException(
          "%s is %d bytes; set it to between 1 MiB and 1 GiB".formatted(ATTEMPT, attemptBytes));
    }
    if (totalBytes < attemptBytes) {
      throw new IllegalArgumentException(
          "%s is %d bytes; set it to at least the %d of %s"
              .formatted(TOTAL, totalBytes, attemptBytes, ATTEMPT));
    }
    if (!keep.isPositive()) {
      throw new IllegalArgumentException(
          "%s is %d ms; set it to a time such as 14d".formatted(KEEP, keep.toMillis()));
    }
  }

  /** Reads {@code mycelium.logs}, and the retention of all files. */
  public static LogSettings from(Config config) {
    return new LogSettings(
        config.getBytes(ATTEMPT), config.getBytes(TOTAL), config.getDuration(KEEP));
  }
}
