package io.mycelium.storage.replication;

import io.mycelium.storage.volume.Checksums;
import io.mycelium.storage.volume.Sizes;
import java.nio.ByteBuffer;
import java.util.BitSet;

/**
 * The result of checking at most 1 MiB of a copy.
 *
 * @param damaged the pages, counted from the first one that was checked
 * @param restored how many damaged checksums the copy has restored since its last check
 */
record Findings(BitSet damaged, int restored) {
  static final int BYTES = Integer.BYTES + Sizes.MIB / Checksums.PAGE_BYTES / Byte.SIZE;

  static Findings of(ByteBuffer bytes) {
    int restored = bytes.getInt();
    return new Findings(BitSet.valueOf(bytes), restored);
  }

  ByteBuffer bytes() {
    return ByteBuffer.allocate(BYTES).putInt(restored).put(damaged.toByteArray()).clear();
  }
}
