package io.mycelium.distribution.delta;

import io.mycelium.distribution.Digest;
import java.nio.ByteBuffer;

/**
 * Cuts content where a hash of the last 64 bytes has zeros, so that equal bytes are cut equally,
 * whatever precedes them. This is FastCDC with normalised chunking (Xia et al., USENIX ATC 2016),
 * level 1: before the average length a cut takes one zero more, after it one less.
 *
 * @param averageBits the average length as a power of two
 */
public record FastCdc(int averageBits) {
  /** The shortest average, 1 KiB. Shorter pieces would cost more in the list than they save. */
  public static final int MIN_AVERAGE_BITS = 10;

  /** The longest average, 16 KiB. */
  public static final int MAX_AVERAGE_BITS = 14;

  /** The longest piece of all. */
  public static final int MAX_PIECE_BYTES = 4 << MAX_AVERAGE_BITS;

  /** How many pieces content should have at most, so that a node can hold the list in memory. */
  private static final long WANTED_PIECES = 1 << 19;

  private static final int NORMALISATION = 1;
  private static final long[] GEAR = gear();

  /** Refuses averages beyond the limits. */
  public FastCdc {
    if (averageBits < MIN_AVERAGE_BITS || averageBits > MAX_AVERAGE_BITS) {
      throw new IllegalArgumentException(
          "pieces of 2^%d bytes on average; 2^%d to 2^%d are allowed"
              .formatted(averageBits, MIN_AVERAGE_BITS, MAX_AVERAGE_BITS));
    }
  }

  /** A number for each value of a byte: the first eight bytes of its SHA-256. */
  private static long[] gear() {
    long[] gear = new long[256];
    for (int i = 0; i < gear.length; i++) {
      gear[i] = ByteBuffer.wrap(Digest.of(new byte[] {(byte) i}).bytes()).getLong();
    }
    return gear;
  }

  /** The cutting for content of this length. */
  public static FastCdc forContent(long contentBytes) {
    int bits = MIN_AVERAGE_BITS;
    while (bits < MAX_AVERAGE_BITS && contentBytes >> bits > WANTED_PIECES) {
      bits++;
    }
    return new FastCdc(bits);
  }

  /** The shortest piece, but for the last one. */
  public int minBytes() {
    return 1 << averageBits >> 2;
  }

  /** The longest piece. */
  public int maxBytes() {
    return 4 << averageBits;
  }

  /**
   * Finds the end of the piece that starts at {@code begin}.
   *
   * @param end the end of the available bytes; if that is less than {@link #maxBytes()} away, it
   *     must be the end of the content
   * @return the index after its last byte
   */
  public int cut(byte[] bytes, int begin, int end) {
    int from = begin + minBytes();
    if (from >= end) {
      return end;
    }
    int last = Math.min(end, begin + maxBytes());
    int average = Math.min(last, begin + (1 << averageBits));
    // The highest bits depend on the last 64 bytes.
    long strict = -1L << (Long.SIZE - averageBits - NORMALISATION);
    long loose = -1L << (Long.SIZE - averageBits + NORMALISATION);
    long hash = 0;
    int at = from;
    while (at < average) {
      hash = (hash << 1) + GEAR[bytes[at++] & 0xff];
      if ((hash & strict) == 0) {
        return at;
      }
    }
    while (at < last) {
      hash = (hash << 1) + GEAR[bytes[at++] & 0xff];
      if ((hash & loose) == 0) {
        return at;
      }
    }
    return last;
  }
}
