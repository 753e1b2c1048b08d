package io.mycelium.distribution.file;

import io.mycelium.distribution.Digest;

/**
 * The name of a file's content.
 *
 * @param digest the SHA-256 of its bytes, as {@code sha256sum} prints it
 * @param sizeBytes its length, from 0 to {@link #MAX_BYTES}
 */
public record StoredFile(Digest digest, long sizeBytes) {
  /** The largest file, 10 GiB. */
  public static final long MAX_BYTES = 10L << 30;

  /** Refuses a size outside the limits. */
  public StoredFile {
    if (sizeBytes < 0 || sizeBytes > MAX_BYTES) {
      throw new IllegalArgumentException(
          "a file of %d bytes; the limit is %d (10 GiB), so split or compress it"
              .formatted(sizeBytes, MAX_BYTES));
    }
  }
}
