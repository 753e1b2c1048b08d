package io.mycelium.distribution.file;

import io.mycelium.distribution.Digest;

/**
 * The name of a file's content.
 *
 * @param digest the SHA-256 of its bytes, as {@code sha256sum} prints it
 * @param sizeBytes its length, from 0 to {@link #MAX_BYTES}
 */
public record StoredFile(Digest digest, long sizeBytes) {
  /** The largest file, 1 TiB. */
  public static final long MAX_BYTES = 1L << 40;

  /** Refuses a size outside the limits. */
  public StoredFile {
    if (sizeBytes < 0 || sizeBytes > MAX_BYTES) {
      throw new IllegalArgumentException(
          "a file of %d bytes; the limit is %d (1 TiB), so split or compress it"
              .formatted(sizeBytes, MAX_BYTES));
    }
  }
}
