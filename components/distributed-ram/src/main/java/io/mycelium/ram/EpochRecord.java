package io.mycelium.ram;

import io.mycelium.ram.contract.DistributedRam.Checkpoint;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.zip.CRC32C;

/**
 * The stored state of a replica. Replacing this record commits an epoch.
 *
 * @param name the region's
 * @param fence the highest that the replica has seen
 * @param session the only one that may commit; {@link #BLANK} or {@link #TAKEN_OVER} if none may
 * @param checkpoint with epoch 0 before the first commit
 * @param unapplied the pages of the checkpoint that may still be only in the staging file
 */
record EpochRecord(String name, long fence, long session, Checkpoint checkpoint, BitSet unapplied) {
  /** No session has written to the region, so it is all zeros. Real sessions are positive. */
  static final long BLANK = 0;

  static final long TAKEN_OVER = -1;

  /** The offset of the byte that is set to 1, in place, once all pages are in the region. */
  static final int APPLIED_OFFSET = 0;

  private static final String FORMAT = "mycelium replica 1";
  private static final int HEADER_BYTES = 1 + Integer.BYTES;
  private static final Checkpoint NONE = new Checkpoint(0, 0, new byte[0]);

  static EpochRecord blank(String name, long fence) {
    return new EpochRecord(name, fence, BLANK, NONE, new BitSet());
  }

  boolean takenOver() {
    return session == TAKEN_OVER;
  }

  EpochRecord with(long newFence, long newSession) {
    return new EpochRecord(name, newFence, newSession, checkpoint, unapplied);
  }

  EpochRecord with(Checkpoint committed, BitSet staged) {
    return new EpochRecord(name, fence, session, committed, staged);
  }

  /** The applied flag, a checksum of the rest, and the fields. */
  byte[] encode(String bootId) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream(checkpoint.attachment().length + 8192);
    DataOutputStream out = new DataOutputStream(bytes);
    out.write(new byte[HEADER_BYTES]);
    out.writeUTF(FORMAT);
    out.writeUTF(bootId);
    out.writeUTF(name);
    for (long number : new long[] {fence, session, checkpoint.epoch(), checkpoint.fence()}) {
      out.writeLong(number);
    }
    for (byte[] array : new byte[][] {checkpoint.attachment(), unapplied.toByteArray()}) {
      out.writeInt(array.length);
      out.write(array);
    }
    byte[] encoded = bytes.toByteArray();
    ByteBuffer.wrap(encoded).putInt(1, checksum(encoded));
    return encoded;
  }

  /** Drops the epoch of a record from another boot, since no file was ever forced to disk. */
  static EpochRecord decode(byte[] encoded, String bootId) throws IOException {
    DataInputStream in = new DataInputStream(new ByteArrayInputStream(encoded));
    boolean applied = in.readBoolean();
    if (in.readInt() != checksum(encoded) || !in.readUTF().equals(FORMAT)) {
      throw new IOException("wrong checksum or format");
    }
    boolean sameBoot = in.readUTF().equals(bootId);
    String name = in.readUTF();
    long fence = in.readLong();
    long session = in.readLong();
    Checkpoint checkpoint =
        new Checkpoint(in.readLong(), in.readLong(), in.readNBytes(in.readInt()));
    if (!sameBoot) {
      return new EpochRecord(name, fence, session == BLANK ? 1 : session, NONE, new BitSet());
    }
    BitSet unapplied = applied ? new BitSet() : BitSet.valueOf(in.readNBytes(in.readInt()));
    return new EpochRecord(name, fence, session, checkpoint, unapplied);
  }

  private static int checksum(byte[] encoded) {
    CRC32C crc = new CRC32C();
    crc.update(encoded, HEADER_BYTES, encoded.length - HEADER_BYTES);
    return (int) crc.getValue();
  }
}
