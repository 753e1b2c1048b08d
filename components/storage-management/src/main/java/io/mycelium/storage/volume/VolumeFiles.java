package io.mycelium.storage.volume;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import io.mycelium.api.Directory;
import io.mycelium.api.NodeId;
import io.mycelium.storage.volume.VolumeException.Reason;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.Set;
import java.util.function.DoubleConsumer;

/** This node's copies of volumes and snapshots: one sparse file for each id. */
public final class VolumeFiles {
  private static final int BLOCK_BYTES = 64 << 10;
  private static final byte[] ZEROES = new byte[BLOCK_BYTES];

  /** Stays free for logs, since a node starts no task of a component that is over its quota. */
  private static final long RESERVE_BYTES = 8L * Sizes.MIB;

  private final Directory data;
  private final NodeId node;
  private final Path folder;

  /** Keeps the files in a folder of the data directory. */
  public VolumeFiles(Directory data, NodeId node) throws IOException {
    this.data = data;
    this.node = node;
    this.folder = Files.createDirectories(data.path().toAbsolutePath().resolve("volumes"));
  }

  /** The file of an id. */
  public Path of(String id) {
    return folder.resolve(id + ".raw");
  }

  /** The most that {@link #grow} accepts. The quota counts whole files, the disk written blocks. */
  public long freeBytes() {
    try {
      long free = Math.min(data.freeBytes(), Files.getFileStore(folder).getUsableSpace());
      return Math.max(0, free - RESERVE_BYTES) / Sizes.MIB * Sizes.MIB;
    } catch (IOException e) {
      throw failure(e);
    }
  }

  /** Throws unless this many more bytes fit. */
  public void requireRoom(long bytes) {
    long free = freeBytes();
    if (bytes > free) {
      throw new VolumeException(
          Reason.NO_SPACE,
          "node %s has room for %s, not %s; delete volumes or snapshots, free its disk, or raise the quota in mycelium.storage.components"
              .formatted(node, Sizes.text(free), Sizes.text(bytes)));
    }
  }

  /** Creates a file or makes it larger; never makes it smaller. */
  public synchronized void grow(String id, long sizeBytes) {
    try {
      long before = Files.exists(of(id)) ? Files.size(of(id)) : 0;
      if (before >= sizeBytes) {
        return;
      }
      requireRoom(sizeBytes - before);
      var ownerOnly = PosixFilePermissions.fromString("rw-------");
      FileChannel.open(
              of(id), Set.of(CREATE, WRITE), PosixFilePermissions.asFileAttribute(ownerOnly))
          .close();
      try (var file = new RandomAccessFile(of(id).toFile(), "rw");
          FileChannel parent = FileChannel.open(folder)) {
        file.setLength(sizeBytes);
        file.getFD().sync();
        parent.force(true);
      }
    } catch (IOException e) {
      throw failure(e);
    }
  }

  /** Throws if a file that should hold data is not there, so that it is never taken for empty. */
  public Path existing(VolumeRecord record) {
    if (!Files.exists(of(record.id()))) {
      throw new VolumeException(
          Reason.UNAVAILABLE,
          "the file of %s is missing on node %s; restore %s"
              .formatted(record.name(), node, of(record.id())));
    }
    return of(record.id());
  }

  /**
   * Copies into a file that holds only zeroes, as far as both reach, and keeps it sparse.
   *
   * @param trimmed whether the file ends after its last data, so that the rest takes no quota
   */
  public void copy(VolumeRecord from, String to, boolean trimmed, DoubleConsumer progress) {
    try (FileChannel source = FileChannel.open(existing(from));
        FileChannel target = FileChannel.open(of(to), WRITE)) {
      long size = Math.min(source.size(), target.size());
      ByteBuffer block = ByteBuffer.allocate(BLOCK_BYTES);
      long end = 0;
      for (long at = 0; at < size; at += block.limit()) {
        if (source.read(block.clear(), at) < 0) {
          throw new IOException("%s has become shorter".formatted(of(from.id())));
        }
        int length = block.flip().limit();
        boolean isZero = Arrays.equals(block.array(), 0, length, ZEROES, 0, length);
        while (!isZero && block.hasRemaining()) {
          var _ = target.write(block, at + block.position());
          end = at + length;
        }
        if (at % (64L * Sizes.MIB) == 0) {
          progress.accept((double) at / size);
        }
      }
      if (trimmed) {
        target.truncate(end);
      }
      target.force(true);
    } catch (IOException e) {
      throw failure(e);
    }
  }

  /** Deletes a file, if it is there. */
  public void delete(String id) {
    try {
      Files.deleteIfExists(of(id));
    } catch (IOException e) {
      throw failure(e);
    }
  }

  private VolumeException failure(IOException e) {
    boolean isFull = String.valueOf(e.getMessage()).contains("No space left");
    return new VolumeException(
        isFull ? Reason.NO_SPACE : Reason.UNAVAILABLE,
        "the disk of node %s has failed or is full; check %s: %s".formatted(node, folder, e));
  }
}
