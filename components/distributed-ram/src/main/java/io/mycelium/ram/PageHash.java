package io.mycelium.ram;

import static io.mycelium.ram.contract.DistributedRam.PAGE_BYTES;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.random.RandomGenerator;

/**
 * A keyed hash of a page: NH with 64-bit words, folded to 63 bits. The key is random and never
 * leaves the node, so a writer can't choose contents that collide.
 */
final class PageHash {
  private static final VarHandle WORDS =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
  private static final int WORD_COUNT = PAGE_BYTES / Long.BYTES;

  private final long[] key;

  PageHash(RandomGenerator random) {
    key = random.longs(WORD_COUNT).toArray();
  }

  /** Never 0, which therefore stands for an unknown page. */
  long of(byte[] page) {
    long low = 0;
    long high = 0;
    for (int word = 0; word < WORD_COUNT; word += 2) {
      long left = (long) WORDS.get(page, word * Long.BYTES) + key[word];
      long right = (long) WORDS.get(page, (word + 1) * Long.BYTES) + key[word + 1];
      low += left * right;
      high += Math.multiplyHigh(left, right);
    }
    return (low ^ high) | 1;
  }
}
