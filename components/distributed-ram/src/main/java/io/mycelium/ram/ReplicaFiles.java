package io.mycelium.ram;

import static io.mycelium.support.AtomicFile.OWNER_ONLY;
import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import io.mycelium.support.AtomicFile;
import io.mycelium.support.Deadline;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.RandomAccessFile;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.BitSet;
import java.util.List;
import java.util.Set;

/** The files of a replica: the region, its record, the staged pages, and a lock. */
final class ReplicaFiles {
  private static final int MAX_LOCK_TRIES = 30_000;

  /** The record can't be decoded. */
  static final class DamagedException extends IOException {
    private static final long serialVersionUID = 1;

    DamagedException(String message, IOException cause) {
      super(message, cause);
    }
  }

  private final Path region;
  private final long bytes;
  private final String bootId;
  private final Path record;
  private final Path nextRecord;
  private final Path staging;
  private final Path lock;

  ReplicaFiles(Path region, long bytes, String bootId) {
    this.region = region;
    this.bytes = bytes;
    this.bootId = bootId;
    record = Path.of(region + ".epoch");
    nextRecord = Path.of(region + ".epoch-next");
    staging = Path.of(region + ".staging");
    lock = Path.of(region + ".lock");
  }

  /** Identifies this boot of the machine; empty where the system does not tell. */
  static String bootId() throws IOException {
    Path file = Path.of("/proc/sys/kernel/random/boot_id");
    return Files.isReadable(file) ? Files.readString(file).strip() : "";
  }

  static void requireSpace(Path file, long bytes) throws IOException {
    long free = Files.getFileStore(file.resolveSibling(".")).getUsableSpace();
    if (free < bytes) {
      throw new IOException(
          "%s needs %d bytes, and its file system has %d free: free some, or use another directory"
              .formatted(file, bytes, free));
    }
  }

  /** Excludes other versions of the component, in this JVM or another, until it is closed. */
  FileChannel lock() throws IOException {
    FileChannel channel = FileChannel.open(lock, Set.of(CREATE, WRITE, NOFOLLOW_LINKS), OWNER_ONLY);
    try {
      for (int tries = 0; !tryLock(channel); tries++) {
        if (tries == MAX_LOCK_TRIES) {
          throw new InterruptedIOException("another version still holds " + lock);
        }
        Deadline.pauseIo(Duration.ofMillis(1));
      }
      return channel;
    } catch (IOException e) {
      channel.close();
      throw e;
    }
  }

  private static boolean tryLock(FileChannel channel) throws IOException {
    try {
      return channel.tryLock() != null;
    } catch (OverlappingFileLockException heldInThisJvm) {
      return false;
    }
  }

  boolean hasRecord() {
    return Files.exists(record);
  }

  /** Whether the region's file has content. */
  boolean hasRegion() throws IOException {
    return Files.exists(region) && Files.size(region) > 0;
  }

  /** Writes the record first, so that a region without one is never a replica's. */
  void create(EpochRecord blank) throws IOException {
    write(blank);
    FileChannel.open(region, Set.of(CREATE, WRITE, NOFOLLOW_LINKS), OWNER_ONLY).close();
    setLength(region, bytes);
  }

  /** Reads the record as it is, without the lock. */
  EpochRecord read() throws IOException {
    byte[] encoded = Files.readAllBytes(record);
    try {
      return EpochRecord.decode(encoded, bootId);
    } catch (IOException e) {
      throw new DamagedException(record + " is damaged: delete the replica and open it again", e);
    }
  }

  /** Reads the record, and finishes a commit that was cut short. Needs the lock. */
  EpochRecord recover() throws IOException {
    if (Files.size(region) != bytes) {
      throw new IOException(
          "replica %s has %d bytes, not %d: delete it, or use another file"
              .formatted(region, Files.size(region), bytes));
    }
    EpochRecord stored = read();
    if (!stored.unapplied().isEmpty()) {
      if (Files.size(staging) != bytes) {
        throw new IOException(staging + " is truncated: delete the replica and open it again");
      }
      try (Arena arena = Arena.ofConfined()) {
        apply(stored.unapplied(), Pages.mapWritable(staging, bytes, arena), mapRegion(arena));
      }
    }
    return stored.with(stored.checkpoint(), new BitSet());
  }

  void write(EpochRecord next) throws IOException {
    AtomicFile.replace(record, nextRecord, next.encode(bootId));
  }

  /** Copies the record's pages into the region, after which they may be staged again. */
  void apply(BitSet pages, MemorySegment staged, MemorySegment target) throws IOException {
    pages.stream().forEach(page -> Pages.copy(staged, page, target, page));
    try (FileChannel channel = FileChannel.open(record, WRITE)) {
      channel.write(ByteBuffer.wrap(new byte[] {1}), EpochRecord.APPLIED_OFFSET);
    }
  }

  MemorySegment mapRegion(Arena arena) throws IOException {
    return Pages.mapWritable(region, bytes, arena);
  }

  /** Maps a new sparse file; an earlier session can then only write to the unlinked one. */
  MemorySegment mapNewStaging(Arena arena) throws IOException {
    return Pages.mapWritable(AtomicFile.createAnew(staging), bytes, arena);
  }

  /** Gives the memory of the staging file back, and keeps its mapping valid. */
  void emptyStaging() throws IOException {
    setLength(staging, 0);
    setLength(staging, bytes);
  }

  void deleteStaging() throws IOException {
    Files.deleteIfExists(staging);
  }

  void deleteAll() throws IOException {
    for (Path file : List.of(region, staging, nextRecord, record, lock)) {
      Files.deleteIfExists(file);
    }
  }

  private static void setLength(Path file, long length) throws IOException {
    try (RandomAccessFile open = new RandomAccessFile(file.toFile(), "rw")) {
      open.setLength(length);
    }
  }
}
