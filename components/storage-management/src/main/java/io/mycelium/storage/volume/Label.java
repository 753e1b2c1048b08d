package io.mycelium.storage.volume;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.zip.CRC32C;

/**
 * The last 4 KiB of a copy's file, behind the volume's content. A file without one counts as branch
 * 0 and generation 0.
 *
 * @param branch see {@link History}
 * @param generation goes round three steps: clean, about to be written, and writable. So a copy
 *     that is one step ahead of a clean one holds no further data.
 */
public record Label(String id, long sizeBytes, long branch, long generation) {
  public static final int BYTES = 4096;

  /** The generation of a copy that is being rebuilt. */
  public static final long INCOMPLETE = -1;

  /** "MYCELVOL". */
  private static final long MAGIC = 0x4d5943454c564f4cL;

  private static final int STEPS = 3;
  private static final int ID_BYTES = 32;
  private static final int CHECKED_BYTES = 4 * Long.BYTES + ID_BYTES;

  /** A clean generation that is clearly later than another. */
  public static long cleanAfter(long generation) {
    return (generation / STEPS + 2) * STEPS;
  }

  /** Whether all copies with this label have the same content. */
  public boolean isClean() {
    return generation % STEPS == 0;
  }

  /** Whether data may be written under this label. */
  public boolean isWritable() {
    return generation % STEPS == STEPS - 1;
  }

  /** The next label on the way to a writable one of this branch. */
  public Label towardsWriting(long next) {
    return at(next, generation + (isWritable() ? STEPS : 1));
  }

  public Label at(long nextBranch, long nextGeneration) {
    return new Label(id, sizeBytes, nextBranch, nextGeneration);
  }

  public Label withSize(long bytes) {
    return new Label(id, bytes, branch, generation);
  }

  /** The stored form. */
  public ByteBuffer bytes() {
    ByteBuffer block = ByteBuffer.allocate(BYTES);
    block.putLong(MAGIC).putLong(sizeBytes).putLong(branch).putLong(generation);
    block.put("%-32s".formatted(id).getBytes(US_ASCII));
    return block.putInt(checksum(block)).clear();
  }

  /** Reads the stored form; empty if the block is no label. */
  public static Optional<Label> of(ByteBuffer block) {
    if (block.getLong(0) != MAGIC || block.getInt(CHECKED_BYTES) != checksum(block)) {
      return Optional.empty();
    }
    byte[] id = new byte[ID_BYTES];
    block.get(CHECKED_BYTES - ID_BYTES, id);
    return Optional.of(
        new Label(
            new String(id, US_ASCII).strip(),
            block.getLong(8),
            block.getLong(16),
            block.getLong(24)));
  }

  private static int checksum(ByteBuffer block) {
    CRC32C crc = new CRC32C();
    crc.update(block.slice(0, CHECKED_BYTES));
    return (int) crc.getValue();
  }
}
