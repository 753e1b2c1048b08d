package io.mycelium.distribution.file;

import io.mycelium.distribution.Digest;
import java.io.ByteArrayOutputStream;
import java.security.MessageDigest;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/** Computes the lists of a file's chunks from its bytes in order. For one thread at a time. */
final class ChunkHash {
  private final long sizeBytes;
  private final int chunkBytes;
  private final CRC32C checksum = new CRC32C();
  private final @Nullable MessageDigest digest;
  private final ByteArrayOutputStream checksums = new ByteArrayOutputStream();
  private final ByteArrayOutputStream digests = new ByteArrayOutputStream();
  private long position;

  /** The contents of the two {@link ChunkList}s; one that was not computed is empty. */
  record Lists(byte[] checksums, byte[] digests) {
    static final Lists NONE = new Lists(new byte[0], new byte[0]);
  }

  /** It always computes the checksums. */
  ChunkHash(long sizeBytes, boolean withDigests) {
    this.sizeBytes = sizeBytes;
    this.chunkBytes = FileChunks.chunkBytes(sizeBytes);
    this.digest = withDigests ? Digest.sha256() : null;
  }

  void update(byte[] bytes, int length) {
    for (int at = 0; at < length; ) {
      int part = (int) Math.min(length - at, chunkBytes - position % chunkBytes);
      checksum.update(bytes, at, part);
      if (digest != null) {
        digest.update(bytes, at, part);
      }
      at += part;
      position += part;
      if (position % chunkBytes == 0 || position == sizeBytes) {
        endChunk();
      }
    }
  }

  private void endChunk() {
    checksums.writeBytes(FileChunks.checksum(checksum));
    checksum.reset();
    if (digest != null) {
      digests.writeBytes(digest.digest());
    }
  }

  /** The lists; none unless it has read exactly the file's size. */
  Lists lists() {
    return position == sizeBytes
        ? new Lists(checksums.toByteArray(), digests.toByteArray())
        : Lists.NONE;
  }
}
