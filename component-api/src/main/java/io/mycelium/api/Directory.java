package io.mycelium.api;

import java.nio.file.Path;

/**
 * A directory with a quota. The node does not block writes, so check {@link #freeBytes} before a
 * large one. While the directory exceeds its quota, the node refuses to start tasks of the
 * component and reports the reason. The node notices file growth within a second.
 */
public interface Directory {
  /** The path of the directory. */
  Path path();

  /** The quota in bytes. */
  long quotaBytes();

  /** The bytes that its files hold now, measured by this call. */
  long usedBytes();

  /** The remaining quota in bytes; 0 when it is used up. */
  default long freeBytes() {
    return Math.max(0, quotaBytes() - usedBytes());
  }
}
