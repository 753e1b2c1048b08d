package io.mycelium.distribution.cache;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import io.mycelium.distribution.NativeFunction;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Shares and locates file extents through Linux system calls. Java has no API for this: its file
 * copy may or may not share storage, and does not report which.
 */
final class LinuxExtents implements Extents {
  private static final Logger LOG = LoggerFactory.getLogger(LinuxExtents.class);

  /** File systems that never share extents; probing one takes a tenth of a second. */
  private static final Set<String> UNABLE = Set.of("ext2", "ext3", "ext4", "tmpfs");

  /** A file of one block on any file system. */
  private static final int PROBE_BYTES = 64 << 10;

  private static final int O_RDONLY = 0;
  private static final int O_WRONLY = 1;

  // From linux/fs.h: struct file_clone_range is four numbers of 8 bytes.
  private static final long FICLONERANGE = 0x4020940DL;

  // From linux/fiemap.h: struct fiemap, and behind it a struct fiemap_extent for each extent.
  private static final long FS_IOC_FIEMAP = 0xC020660BL;
  private static final int MAP_LENGTH = 8;
  private static final int MAP_FOUND = 20;
  private static final int MAP_ROOM = 24;
  private static final int MAP_BYTES = 32;
  private static final int EXTENT_PLACE = 8;
  private static final int EXTENT_LENGTH = 16;
  private static final int EXTENT_FLAGS = 40;
  private static final int EXTENT_BYTES = 56;
  private static final int EXTENTS_AT_ONCE = 256;

  /**
   * The flags of an extent without disk blocks of its own: not yet written, or inline in metadata.
   */
  private static final int WITHOUT_PLACE = 0x2 | 0x4 | 0x100;

  /** The flag of a compressed extent, of which only the position of the whole is known. */
  private static final int ENCODED = 0x8;

  private final NativeFunction open = NativeFunction.of("open", ADDRESS, JAVA_INT);
  private final NativeFunction control = NativeFunction.of("ioctl", JAVA_INT, JAVA_LONG, ADDRESS);
  private final NativeFunction close = NativeFunction.of("close", JAVA_INT);

  /** A native file descriptor. If the file can't be opened, every call on it fails. */
  private final class Opened implements AutoCloseable {
    private final int number;

    Opened(Arena arena, Path file, int flags) {
      number = open.call(arena.allocateFrom(file.toString()), flags);
    }

    boolean control(long request, MemorySegment argument) {
      return control.call(number, request, argument) == 0;
    }

    @Override
    public void close() {
      int _ = close.call(number);
    }
  }

  /** The extents of a folder's file system, if it can share and report them. */
  static Optional<Extents> at(Path folder) {
    Path file = folder.resolve("probe.new");
    Path same = folder.resolve("probe-shared.new");
    try {
      if (!System.getProperty("os.name").equals("Linux")
          || UNABLE.contains(Files.getFileStore(folder).type())) {
        return Optional.empty();
      }
      LinuxExtents extents = new LinuxExtents();
      Files.write(file, new byte[PROBE_BYTES]);
      Files.write(same, new byte[0]);
      boolean shares =
          extents.share(file, 0, same, 0, PROBE_BYTES)
              && !extents.of(same).isEmpty()
              && extents.of(same).equals(extents.of(file));
      Files.delete(file);
      Files.delete(same);
      return shares ? Optional.of(extents) : Optional.empty();
    } catch (IOException | IllegalCallerException | UnsupportedOperationException e) {
      LOG.warn("only whole files are shared in {}: {}", folder, e.toString());
      return Optional.empty();
    }
  }

  @Override
  public boolean canShare() {
    return true;
  }

  @Override
  public boolean share(Path from, long position, Path to, long target, long count) {
    try (Arena arena = Arena.ofConfined();
        Opened source = new Opened(arena, from, O_RDONLY);
        Opened changed = new Opened(arena, to, O_WRONLY)) {
      return changed.control(
          FICLONERANGE, arena.allocateFrom(JAVA_LONG, source.number, position, count, target));
    }
  }

  @Override
  public List<Extent> of(Path file) throws IOException {
    long bytes = Files.size(file);
    List<Extent> found = new ArrayList<>();
    try (Arena arena = Arena.ofConfined();
        Opened opened = new Opened(arena, file, O_RDONLY)) {
      MemorySegment map = arena.allocate(MAP_BYTES + EXTENTS_AT_ONCE * EXTENT_BYTES, Long.BYTES);
      long next = 0;
      while (next < bytes) {
        map.fill((byte) 0);
        map.set(JAVA_LONG, 0, next);
        map.set(JAVA_LONG, MAP_LENGTH, bytes - next);
        map.set(JAVA_INT, MAP_ROOM, EXTENTS_AT_ONCE);
        // Ranges that the file system does not report count as unshared.
        int count = opened.control(FS_IOC_FIEMAP, map) ? map.get(JAVA_INT, MAP_FOUND) : 0;
        next = count == 0 ? bytes : next;
        for (int i = 0; i < count; i++) {
          next = read(map.asSlice(MAP_BYTES + (long) i * EXTENT_BYTES), bytes, found);
        }
      }
    }
    return List.copyOf(found);
  }

  /** Adds an extent if it has disk blocks; returns its end offset in the file. */
  private static long read(MemorySegment extent, long fileBytes, List<Extent> found) {
    long begin = extent.get(JAVA_LONG, 0);
    long place = extent.get(JAVA_LONG, EXTENT_PLACE);
    long end = begin + extent.get(JAVA_LONG, EXTENT_LENGTH);
    int flags = extent.get(JAVA_INT, EXTENT_FLAGS);
    // The last block extends beyond the end of the file.
    long bytes = Math.min(end, fileBytes) - begin;
    if ((flags & WITHOUT_PLACE) == 0) {
      found.add(
          (flags & ENCODED) == 0 ? new Extent("disk", place, bytes) : new Extent(place, 0, bytes));
    }
    return end;
  }
}
