package io.mycelium.storage.volume;

import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.Optional;
import java.util.zip.CRC32C;

/**
 * The first sector of each half of a file of {@link Checksums}. It is never changed, only replaced.
 *
 * @param previous the label of the copy, or the one that is being replaced
 * @param next the label of the copy, or the one that is being written
 * @param dirty the groups of regions whose checksums may not match after a crash
 */
record ChecksumHeader(long sizeBytes, Stamp previous, Stamp next, BitSet dirty) {
  static final int BYTES = 512;
  static final int GROUPS = 2048;

  /** "MYCELSUM". */
  private static final long MAGIC = 0x4d5943454c53554dL;

  private static final int CHECKED_BYTES = BYTES - Integer.BYTES;

  /** The part of a label that changes with the content. */
  record Stamp(long branch, long generation) {
    static Stamp of(Label label) {
      return new Stamp(label.branch(), label.generation());
    }
  }

  static ChecksumHeader of(Label label, BitSet dirty) {
    return new ChecksumHeader(label.sizeBytes(), Stamp.of(label), Stamp.of(label), dirty);
  }

  boolean isFor(Label label) {
    return sizeBytes <= label.sizeBytes()
        && (previous.equals(Stamp.of(label)) || next.equals(Stamp.of(label)));
  }

  ChecksumHeader with(BitSet groups) {
    return new ChecksumHeader(sizeBytes, previous, next, groups);
  }

  ChecksumHeader between(Stamp from, Stamp to) {
    return new ChecksumHeader(sizeBytes, from, to, dirty);
  }

  ByteBuffer bytes() {
    ByteBuffer sector = ByteBuffer.allocate(BYTES).putLong(MAGIC).putLong(sizeBytes);
    sector.putLong(previous.branch()).putLong(previous.generation());
    sector.putLong(next.branch()).putLong(next.generation()).put(dirty.toByteArray());
    return sector.putInt(CHECKED_BYTES, checksum(sector)).clear();
  }

  static Optional<ChecksumHeader> parse(ByteBuffer sector) {
    if (sector.getLong() != MAGIC || sector.getInt(CHECKED_BYTES) != checksum(sector)) {
      return Optional.empty();
    }
    return Optional.of(
        new ChecksumHeader(
            sector.getLong(),
            new Stamp(sector.getLong(), sector.getLong()),
            new Stamp(sector.getLong(), sector.getLong()),
            BitSet.valueOf(sector.slice(sector.position(), GROUPS / Byte.SIZE))));
  }

  private static int checksum(ByteBuffer sector) {
    CRC32C crc = new CRC32C();
    crc.update(sector.slice(0, CHECKED_BYTES));
    return (int) crc.getValue();
  }
}
