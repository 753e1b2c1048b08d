package io.mycelium.vm;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipException;

/** Refuses images that are truncated, as far as their format shows it, or that name other files. */
final class ImageFormats {
  private static final int SECTOR = 512;
  private static final int QCOW2_MAGIC = 0x514649fb;
  private static final int LINUX_MAGIC = 0x53726448;
  private static final int QCOW2_MAX_L1_ENTRIES = 4 << 20;
  private static final long QCOW2_OFFSET = 0x00ff_ffff_ffff_fe00L;
  private static final long QCOW2_COMPRESSED = 1L << 62;
  private static final long QCOW2_DATA_FILE = 1 << 2;
  private static final long QCOW2_EXTENDED_L2 = 1 << 4;

  private ImageFormats() {}

  /** The header of a bzImage gives the sizes of its setup code and of the rest. */
  static void checkKernel(Path file) throws IOException {
    ByteBuffer header = head(file, 2 * SECTOR).order(ByteOrder.LITTLE_ENDIAN);
    if (header.getInt(0x202) == LINUX_MAGIC) {
      long setup = (Byte.toUnsignedInt(header.get(0x1f1)) + 1L) * SECTOR;
      requireSize(file, setup + (Integer.toUnsignedLong(header.getInt(0x1f4)) - 1) * 16);
    }
  }

  static void checkInitrd(Path file) throws IOException {
    if (head(file, 2).getShort() == (short) 0x1f8b) {
      try (InputStream raw = Files.newInputStream(file);
          InputStream in = new GZIPInputStream(raw, 1 << 16)) {
        in.transferTo(OutputStream.nullOutputStream());
      } catch (EOFException | ZipException e) {
        throw new MachineException(
            "%s is truncated or damaged (%s); copy it again".formatted(file, e.getMessage()));
      }
    }
  }

  static void checkRaw(Path file) throws IOException {
    ByteBuffer start = head(file, 2 * SECTOR);
    if (start.getInt(0) == QCOW2_MAGIC) {
      throw new MachineException(
          "%s has a qcow2 header but is given as a raw disk; set 'format: qcow2'".formatted(file));
    }
    requireSize(file, Math.ceilDiv(Files.size(file), SECTOR) * SECTOR);
    start.order(ByteOrder.LITTLE_ENDIAN);
    if (start.getShort(510) != (short) 0xaa55) {
      return;
    }
    for (int entry = 446; entry < 510; entry += 16) {
      boolean isPartition = (start.get(entry) & 0x7f) == 0 && start.get(entry + 4) != 0;
      int sectors = start.getInt(entry + 12);
      // A protective entry of a GPT may cover more than the disk.
      if (isPartition && sectors != -1) {
        long first = Integer.toUnsignedLong(start.getInt(entry + 8));
        requireSize(file, (first + Integer.toUnsignedLong(sectors)) * SECTOR);
      }
    }
  }

  /** Every table and cluster that the image refers to must begin inside the file. */
  static void checkQcow2(Path file) throws IOException {
    ByteBuffer header = head(file, SECTOR);
    int clusterBits = header.getInt(20);
    int l1Entries = header.getInt(36);
    if (header.getInt(0) != QCOW2_MAGIC
        || clusterBits < 9
        || clusterBits > 21
        || Integer.toUnsignedLong(l1Entries) > QCOW2_MAX_L1_ENTRIES) {
      throw new MachineException(
          "%s is not a qcow2 image; if it is a raw one, set 'format: raw'".formatted(file));
    }
    long features = header.getInt(4) >= 3 ? header.getLong(72) : 0;
    if (header.getLong(8) != 0 || (features & QCOW2_DATA_FILE) != 0) {
      throw new MachineException(
          "%s refers to a backing or data file; make it one file with 'qemu-img convert -O qcow2'"
              .formatted(file));
    }
    int entryBytes = (features & QCOW2_EXTENDED_L2) == 0 ? 8 : 16;
    long compressedOffset = (1L << (70 - clusterBits)) - 1;
    long last = header.getLong(48);
    ByteBuffer l1 = table(file, header.getLong(40) & QCOW2_OFFSET, l1Entries * 8);
    while (l1.hasRemaining()) {
      long offset = l1.getLong() & QCOW2_OFFSET;
      ByteBuffer l2 = table(file, offset, offset == 0 ? 0 : 1 << clusterBits);
      for (int at = 0; at < l2.limit(); at += entryBytes) {
        long entry = l2.getLong(at);
        last =
            Math.max(
                last, entry & ((entry & QCOW2_COMPRESSED) == 0 ? QCOW2_OFFSET : compressedOffset));
      }
    }
    requireSize(file, last + 1);
  }

  private static ByteBuffer table(Path file, long offset, int bytes) throws IOException {
    if (bytes == 0) {
      return ByteBuffer.allocate(0);
    }
    requireSize(file, offset + bytes);
    try (FileChannel channel = FileChannel.open(file)) {
      return ByteBuffer.wrap(Channels.newInputStream(channel.position(offset)).readNBytes(bytes));
    }
  }

  /** The first bytes, padded with zeros. */
  private static ByteBuffer head(Path file, int bytes) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      return ByteBuffer.wrap(Arrays.copyOf(in.readNBytes(bytes), bytes));
    }
  }

  private static void requireSize(Path file, long bytes) throws IOException {
    if (Files.size(file) < bytes) {
      throw new MachineException(
          "%s is truncated: it has %d bytes, and needs at least %d; copy it again"
              .formatted(file, Files.size(file), bytes));
    }
  }
}
