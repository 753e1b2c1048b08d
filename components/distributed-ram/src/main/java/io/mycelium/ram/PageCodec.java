package io.mycelium.ram;

import static io.mycelium.ram.contract.DistributedRam.PAGE_BYTES;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The content of one page on the wire: all zeros, raw, or a delta against the content that was sent
 * last. A delta is a list of runs (offset, length, bytes) that ends with the offset -1.
 */
final class PageCodec {
  /** The most that {@link #encode} writes. */
  static final int MAX_BYTES = 1 + PAGE_BYTES;

  private static final byte ZERO = 0;
  private static final byte RAW = 1;
  private static final byte DELTA = 2;
  private static final int RUN_STEP = 16;
  private static final int MAX_DELTA_BYTES = PAGE_BYTES * 3 / 4;
  private static final byte[] ZEROS = new byte[PAGE_BYTES];

  private PageCodec() {}

  static void encode(byte[] page, byte @Nullable [] previous, ByteBuffer out) {
    int start = out.position();
    if (Arrays.equals(page, ZEROS)) {
      out.put(ZERO);
    } else if (previous == null || !encodeDelta(page, previous, out)) {
      out.position(start).put(RAW).put(page);
    }
  }

  private static boolean encodeDelta(byte[] page, byte[] previous, ByteBuffer out) {
    int limit = out.position() + MAX_DELTA_BYTES;
    out.put(DELTA);
    int end = 0;
    while (true) {
      int equal = Arrays.mismatch(page, end, PAGE_BYTES, previous, end, PAGE_BYTES);
      if (equal < 0) {
        out.putShort((short) -1);
        return true;
      }
      int start = end + equal;
      end = start - start % RUN_STEP + RUN_STEP;
      while (end < PAGE_BYTES
          && !Arrays.equals(page, end, end + RUN_STEP, previous, end, end + RUN_STEP)) {
        end += RUN_STEP;
      }
      if (out.position() + end - start > limit) {
        return false;
      }
      out.putShort((short) start).putShort((short) (end - start)).put(page, start, end - start);
    }
  }

  /** Whether {@link #decode} needs the previous content for the next page of the buffer. */
  static boolean isDelta(ByteBuffer in) {
    return in.get(in.position()) == DELTA;
  }

  /** Reads one page; for a delta, the array must hold the previous content. */
  static void decode(ByteBuffer in, byte[] page) throws IOException {
    byte kind = in.get();
    switch (kind) {
      case ZERO -> Arrays.fill(page, (byte) 0);
      case RAW -> in.get(page);
      case DELTA -> {
        for (int start = in.getShort(); start >= 0; start = in.getShort()) {
          in.get(page, start, in.getShort());
        }
      }
      default -> throw new IOException("unknown page encoding " + kind);
    }
  }
}
