package io.mycelium.distribution.file;

import io.mycelium.distribution.Digest;
import io.mycelium.distribution.bundle.BundleLimits;
import io.mycelium.distribution.bundle.ContentLayout;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/** How a file is cut into chunks for the data plane. */
public final class FileChunks {
  private static final int USUAL_BYTES = 1 << 20;

  private FileChunks() {}

  /** The length of each chunk but the last. */
  static int chunkBytes(long sizeBytes) {
    return sizeBytes <= (long) USUAL_BYTES * BundleLimits.MAX_CHUNKS
        ? USUAL_BYTES
        : BundleLimits.MAX_CHUNK_BYTES;
  }

  /** Whether the file is at most one chunk, which then has the file's own digest. */
  public static boolean isSmall(StoredFile file) {
    return file.sizeBytes() <= USUAL_BYTES;
  }

  /**
   * The name of a file on the data plane, and the reverse: its digest with every bit inverted.
   * Anybody can write a file whose plain digest is the root of a bundle.
   */
  public static Digest root(Digest digest) {
    byte[] bytes = digest.bytes();
    for (int i = 0; i < bytes.length; i++) {
      bytes[i] = (byte) ~bytes[i];
    }
    return Digest.ofRaw(bytes);
  }

  /** The layout for the digests of the chunks, one after the other; empty for a wrong count. */
  public static Optional<ContentLayout> layout(StoredFile file, byte[] digests) {
    int chunkBytes = chunkBytes(file.sizeBytes());
    if (digests.length != Math.ceilDiv(file.sizeBytes(), chunkBytes) * Digest.BYTES) {
      return Optional.empty();
    }
    List<ContentLayout.Piece> pieces = new ArrayList<>();
    long left = file.sizeBytes();
    for (int at = 0; at < digests.length; at += Digest.BYTES) {
      pieces.add(
          new ContentLayout.Piece(
              Digest.ofRaw(Arrays.copyOfRange(digests, at, at + Digest.BYTES)),
              (int) Math.min(left, chunkBytes)));
      left -= chunkBytes;
    }
    return Optional.of(
        ContentLayout.of(root(file.digest()), "file-" + file.digest().shortForm(), pieces));
  }

  /** The layout of a file whose chunks are not verified one by one. */
  static ContentLayout withoutDigests(StoredFile file) {
    long chunks = Math.ceilDiv(file.sizeBytes(), chunkBytes(file.sizeBytes()));
    return layout(file, new byte[(int) chunks * Digest.BYTES]).orElseThrow();
  }
}
