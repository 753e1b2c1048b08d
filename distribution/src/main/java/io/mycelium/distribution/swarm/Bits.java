package io.mycelium.distribution.swarm;

import io.mycelium.distribution.ChunkSet;

/** Sets of chunks as arrays of words, for the operations that run for every chunk. */
final class Bits {
  private Bits() {}

  static long[] none(int size) {
    return new long[(size + 63) >>> 6];
  }

  static long[] of(ChunkSet chunks) {
    long[] bits = none(chunks.size());
    chunks.stream().forEach(chunk -> set(bits, chunk));
    return bits;
  }

  static boolean has(long[] bits, int chunk) {
    return (bits[chunk >>> 6] & 1L << chunk) != 0;
  }

  static void set(long[] bits, int chunk) {
    bits[chunk >>> 6] |= 1L << chunk;
  }

  static void clear(long[] bits, int chunk) {
    bits[chunk >>> 6] &= ~(1L << chunk);
  }

  static boolean isEmpty(long[] bits) {
    for (long word : bits) {
      if (word != 0) {
        return false;
      }
    }
    return true;
  }

  static boolean intersect(long[] some, long[] others) {
    for (int word = 0; word < some.length; word++) {
      if ((some[word] & others[word]) != 0) {
        return true;
      }
    }
    return false;
  }

  static int count(long[] bits) {
    int count = 0;
    for (long word : bits) {
      count += Long.bitCount(word);
    }
    return count;
  }

  /** The first chunk at or after an index, or -1. */
  static int next(long[] bits, int from) {
    int word = from >>> 6;
    if (word >= bits.length) {
      return -1;
    }
    long left = bits[word] & -1L << from;
    while (left == 0) {
      word++;
      if (word == bits.length) {
        return -1;
      }
      left = bits[word];
    }
    return (word << 6) + Long.numberOfTrailingZeros(left);
  }
}
