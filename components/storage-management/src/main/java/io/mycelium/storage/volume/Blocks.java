package io.mycelium.storage.volume;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.mycelium.api.TaskContext;
import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.zip.CRC32C;

/**
 * The form of a snapshot on disk and in transfers: its id, then each block that is not all zeroes.
 * A block has an offset (8 bytes), a length (4), a CRC-32C of offset and data (4), and the data.
 * The last one has the offset -1 and no data.
 */
public final class Blocks {
  public static final int MAX_BYTES = 64 << 10;

  private static final long END = -1;
  private static final int HEADER_BYTES = 16;
  private static final byte[] ZEROES = new byte[MAX_BYTES];

  /** A long run of zeroes yields an empty block this often, to show progress. */
  private static final int PROGRESS_BYTES = 64 * Sizes.MIB;

  /** Takes blocks in the order of their offsets. */
  @FunctionalInterface
  public interface Sink {
    void accept(long offset, byte[] data) throws IOException;
  }

  /** Gives its blocks to a sink. */
  @FunctionalInterface
  public interface Content {
    void readInto(Sink sink) throws IOException;

    /** The same, with reports of how much of this volume or snapshot has been read. */
    default Content reporting(VolumeRecord whole, TaskContext task) {
      String message = "copying %s of %s".formatted(Sizes.text(whole.sizeBytes()), whole.name());
      return sink ->
          readInto(
              (offset, data) -> {
                if (offset % PROGRESS_BYTES == 0) {
                  task.progress((double) offset / whole.sizeBytes(), message);
                }
                sink.accept(offset, data);
              });
    }
  }

  private Blocks() {}

  /** The blocks of the next bytes of a raw image, which are at this offset. */
  public static Content ofImage(InputStream image, long offset, long length) {
    return sink -> {
      for (long at = offset; at < offset + length; at += MAX_BYTES) {
        byte[] data = new byte[(int) Math.min(MAX_BYTES, offset + length - at)];
        if (image.readNBytes(data, 0, data.length) < data.length) {
          throw new EOFException("the image ends too early");
        }
        if (!Arrays.equals(data, 0, data.length, ZEROES, 0, data.length)) {
          sink.accept(at, data);
        } else if (at % PROGRESS_BYTES == 0) {
          sink.accept(at, new byte[0]);
        }
      }
    };
  }

  /** The blocks of a part of a raw image, which is at this offset. */
  public static Content ofImage(ByteBuffer part, long offset) {
    int start = part.arrayOffset() + part.position();
    return ofImage(
        new ByteArrayInputStream(part.array(), start, part.remaining()), offset, part.remaining());
  }

  /** Reads the stored form; throws if it is damaged, or of another snapshot. */
  public static Content unpacking(InputStream packed, VolumeRecord snapshot) {
    return sink -> {
      DataInputStream in = new DataInputStream(new BufferedInputStream(packed, MAX_BYTES));
      byte[] expected = beginning(snapshot.id());
      if (!Arrays.equals(in.readNBytes(expected.length), expected)) {
        throw damaged(snapshot, "it begins like another file");
      }
      try {
        for (long offset = in.readLong(); offset != END; offset = in.readLong()) {
          byte[] data = new byte[Math.clamp(in.readInt(), 0, MAX_BYTES)];
          int checksum = in.readInt();
          in.readFully(data);
          if (checksum != checksum(offset, data)) {
            throw damaged(snapshot, "a block has a wrong checksum");
          }
          sink.accept(offset, data);
        }
      } catch (EOFException e) {
        throw damaged(snapshot, "it ends too early");
      }
    };
  }

  private static VolumeException damaged(VolumeRecord snapshot, String how) {
    return VolumeException.unavailable(
        "snapshot %s from node %s is damaged: %s; use another one, or import an earlier export of it"
            .formatted(snapshot.name(), snapshot.copies().primary(), how));
  }

  /** Writes the whole stored form. */
  public static void pack(String id, Content content, OutputStream out) throws IOException {
    out.write(beginning(id));
    content.readInto(
        (offset, data) -> {
          out.write(packed(offset, data));
          out.flush();
        });
    out.write(end());
    out.flush();
  }

  static byte[] beginning(String id) {
    return ("MYCELSN1" + id).getBytes(US_ASCII);
  }

  static byte[] packed(long offset, byte[] data) {
    ByteBuffer block = ByteBuffer.allocate(HEADER_BYTES + data.length);
    block.putLong(offset).putInt(data.length).putInt(checksum(offset, data)).put(data);
    return block.array();
  }

  static byte[] end() {
    return packed(END, new byte[0]);
  }

  private static int checksum(long offset, byte[] data) {
    CRC32C crc = new CRC32C();
    crc.update(ByteBuffer.allocate(Long.BYTES).putLong(offset).flip());
    crc.update(data);
    return (int) crc.getValue();
  }
}
