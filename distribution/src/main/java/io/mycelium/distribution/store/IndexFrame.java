package io.mycelium.distribution.store;

import io.mycelium.distribution.release.Outlines;
import io.mycelium.distribution.trust.VerificationException;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Predicate;
import java.util.zip.CRC32C;

/**
 * A record of a {@link StatementStore}'s index file. It replaces the entries from its index on.
 * Without an outline, it only says where the bytes of an earlier entry are now.
 *
 * @param offset the place of the signed bytes; negative if the store lacks them
 * @param summarized whether the outline came from a summary, and no signature was verified here
 */
record IndexFrame(long index, long offset, boolean summarized, ByteBuffer outline) {
  private static final int HEAD_BYTES = 2 * Long.BYTES + 1;

  byte[] encoded() {
    int length = HEAD_BYTES + outline.remaining();
    ByteBuffer out = ByteBuffer.allocate(length + 2 * Integer.BYTES).putInt(length);
    out.putLong(index).putLong(offset).put((byte) (summarized ? 1 : 0)).put(outline.duplicate());
    return out.putInt(checksum(out.array(), Integer.BYTES, length)).array();
  }

  /**
   * Reads a file up to its first frame that is damaged, cut short or not taken.
   *
   * @return the length of the part before that
   */
  static long read(Path file, Predicate<IndexFrame> take) {
    long end = 0;
    try (DataInputStream in =
        new DataInputStream(new BufferedInputStream(Files.newInputStream(file), 1 << 16))) {
      while (true) {
        int length = in.readInt();
        if (length < HEAD_BYTES || length > HEAD_BYTES + Outlines.MAX_BYTES) {
          return end;
        }
        byte[] bytes = new byte[length];
        in.readFully(bytes);
        ByteBuffer frame = ByteBuffer.wrap(bytes);
        if (in.readInt() != checksum(bytes, 0, length)
            || !take.test(
                new IndexFrame(frame.getLong(), frame.getLong(), frame.get() == 1, frame))) {
          return end;
        }
        end += length + 2 * Integer.BYTES;
      }
    } catch (IOException | VerificationException e) {
      // The statements that the file lacks are read from the fleet again.
      return end;
    }
  }

  private static int checksum(byte[] bytes, int from, int length) {
    CRC32C crc = new CRC32C();
    crc.update(bytes, from, length);
    return (int) crc.getValue();
  }
}
