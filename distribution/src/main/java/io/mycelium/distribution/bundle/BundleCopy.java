package io.mycelium.distribution.bundle;

import io.mycelium.distribution.Digest;
import io.mycelium.distribution.trust.VerificationException;
import io.mycelium.distribution.trust.VerificationException.Reason;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;

/** Makes the bundle file of a release from its envelope and content of unknown origin. */
public final class BundleCopy {
  /** The supplier of the chunks. */
  @FunctionalInterface
  public interface Chunks {
    /** Fills the buffer with the chunk at an index. */
    void fetch(int index, ByteBuffer target);
  }

  private BundleCopy() {}

  /**
   * Writes the file, and verifies each chunk against its signed digest first.
   *
   * @param target must not exist
   * @throws VerificationException if a chunk has another digest; the file is then incomplete
   */
  public static void write(VerifiedManifest verified, Chunks chunks, Path target)
      throws IOException {
    try (FileChannel out =
        FileChannel.open(target, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
      byte[] envelope = verified.envelope();
      writeFully(
          out,
          ByteBuffer.allocate(BundleFile.HEADER_BYTES + envelope.length)
              .put(BundleFile.MAGIC)
              .putInt(envelope.length)
              .put(envelope)
              .flip());
      List<Chunk> signed = verified.manifest().chunks();
      for (int i = 0; i < signed.size(); i++) {
        ByteBuffer bytes = ByteBuffer.allocate(signed.get(i).lengthBytes());
        chunks.fetch(i, bytes);
        Digest actual = Digest.of(bytes.flip().duplicate());
        if (!actual.equals(signed.get(i).digest())) {
          throw new VerificationException(
              Reason.WRONG_CHUNK,
              "chunk %d of %s has digest %s; signed is %s"
                  .formatted(i, verified, actual, signed.get(i).digest()));
        }
        writeFully(out, bytes);
      }
    }
  }

  private static void writeFully(FileChannel out, ByteBuffer bytes) throws IOException {
    while (bytes.hasRemaining()) {
      out.write(bytes);
    }
  }
}
