package io.mycelium.distribution.file;

import io.mycelium.distribution.Digest;
import io.mycelium.distribution.bundle.BundleLimits;
import io.mycelium.distribution.bundle.ContentLayout;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.zip.CRC32C;

/** How a file is cut into chunks for the data plane. */
public final class FileChunks {
  /** The usual size of a chunk, and the most that a {@linkplain #isSmall small} file has. */
  public static final int USUAL_BYTES = 1 << 20;

  private static final long HUGE_ABOVE_BYTES = 10L << 30;
  private static final int PAGE_BYTES = BundleLimits.MAX_CHUNKS * Digest.BYTES;
  private static final Digest NO_DIGEST = Digest.ofRaw(new byte[Digest.BYTES]);
  private static final String CHECKSUM_PREFIX = "00".repeat(Digest.BYTES - Integer.BYTES);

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

  /** Whether a file of this size has more than 10 GiB. */
  public static boolean isHuge(long sizeBytes) {
    return sizeBytes > HUGE_ABOVE_BYTES;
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

  /**
   * The entry for a chunk in a list of checksums: its CRC32C after zeros, as long as a digest. It
   * detects damage at a small part of the cost, but no forgery, so a receiver also hashes the file.
   */
  static byte[] checksum(CRC32C ofChunk) {
    return ByteBuffer.allocate(Digest.BYTES)
        .putLong(Digest.BYTES - Long.BYTES, ofChunk.getValue())
        .array();
  }

  /** Whether the first bytes of an array are the chunk with this digest or checksum. */
  static boolean matches(Digest entry, byte[] bytes, int length) {
    if (!entry.hex().startsWith(CHECKSUM_PREFIX)) {
      return Digest.of(ByteBuffer.wrap(bytes, 0, length)).equals(entry);
    }
    CRC32C actual = new CRC32C();
    actual.update(bytes, 0, length);
    return Arrays.equals(checksum(actual), entry.bytes());
  }

  /** The length of the digests of a file's chunks. */
  public static int digestsBytes(StoredFile file) {
    return (int) Math.ceilDiv(file.sizeBytes(), chunkBytes(file.sizeBytes())) * Digest.BYTES;
  }

  /** As many of the digests from this position on as one message holds: all, up to 10 GiB. */
  public static byte[] page(byte[] digests, int position) {
    int from = Math.clamp(position, 0, digests.length);
    return Arrays.copyOfRange(digests, from, Math.min(digests.length, from + PAGE_BYTES));
  }

  /** The layout for the digests or checksums of the chunks; empty for a wrong count. */
  public static Optional<ContentLayout> layout(StoredFile file, byte[] digests) {
    IntFunction<Digest> digestOf =
        chunk ->
            Digest.ofRaw(
                Arrays.copyOfRange(digests, chunk * Digest.BYTES, (chunk + 1) * Digest.BYTES));
    return digests.length == digestsBytes(file)
        ? Optional.of(layout(file, digestOf))
        : Optional.empty();
  }

  private static ContentLayout layout(StoredFile file, IntFunction<Digest> digests) {
    return ContentLayout.even(
        root(file.digest()),
        "file-" + file.digest().shortForm(),
        file.sizeBytes(),
        chunkBytes(file.sizeBytes()),
        digests);
  }

  /** The layout of a file whose chunks are not verified one by one. */
  static ContentLayout withoutDigests(StoredFile file) {
    return layout(file, _ -> NO_DIGEST);
  }
}
