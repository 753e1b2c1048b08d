package io.mycelium.ram;

import static io.mycelium.ram.contract.DistributedRam.PAGE_BYTES;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import io.mycelium.ram.contract.DistributedRam.Tracking;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;

/**
 * Asks the kernel which pages a process has written, and protects them again in the same call.
 *
 * <p>The kernel tracks page tables, so only writes through the writer's mappings are seen. These
 * must be registered with a userfaultfd: this class does that for its own process, and {@code
 * track-writes.c} for a program.
 */
final class PagemapScan implements DirtyPageTracker {
  private static final long UFFDIO_API = 0xC018AA3FL;
  private static final long UFFDIO_REGISTER = 0xC020AA00L;
  private static final long UFFD_API = 0xAA;
  private static final long UFFD_FEATURES_WP_SHMEM_UNPOPULATED_ASYNC = 1 << 12 | 1 << 13 | 1 << 15;
  private static final long UFFDIO_REGISTER_MODE_WP = 2;

  private static final long PAGEMAP_SCAN = 0xC0606610L;
  private static final long WP_MATCHING_AND_CHECK_WPASYNC = 3;
  private static final long PAGE_IS_WPALLOWED = 1;
  private static final long PAGE_IS_WRITTEN = 2;
  private static final int ARGUMENT_WORDS = 12;
  private static final int WALK_END = 4;
  private static final int RANGE_WORDS = 3;
  private static final int MAX_RANGES = 512;

  /** Addresses of the writer, and the offset in the file at which they start. */
  private record Mapping(long start, long end, long offset) {
    int pageAt(long address) {
      return Math.toIntExact((address - start + offset) / PAGE_BYTES);
    }
  }

  private final Linux linux;
  private final Arena arena;
  private final MemorySegment argument;
  private final MemorySegment ranges;
  private final List<Mapping> mappings = new ArrayList<>();
  private long pagemap = -1;
  private long userfaultfd = -1;

  private PagemapScan(Linux linux, Arena arena) {
    this.linux = linux;
    this.arena = arena;
    argument = arena.allocate(JAVA_LONG, ARGUMENT_WORDS);
    ranges = arena.allocate(JAVA_LONG, (long) MAX_RANGES * RANGE_WORDS);
  }

  /** Starts tracking the writes of a process to a file. Takes ownership of the arena. */
  static PagemapScan open(Linux linux, long pid, Path file, Arena arena) throws IOException {
    PagemapScan scan = new PagemapScan(linux, arena);
    try {
      scan.findMappings(pid, file);
      if (pid == ProcessHandle.current().pid()) {
        scan.register();
      }
      scan.pagemap = linux.open("/proc/" + pid + "/pagemap");
      for (Mapping mapping : scan.mappings) {
        scan.requireRegistered(mapping);
        // Without a category, this also protects the pages that were never touched.
        scan.scan(mapping.start, mapping.end, WP_MATCHING_AND_CHECK_WPASYNC, 0);
      }
      return scan;
    } catch (IOException | RuntimeException e) {
      scan.close();
      throw e;
    }
  }

  private void findMappings(long pid, Path file) throws IOException {
    String path = file.toRealPath().toString();
    long size = Files.size(file);
    byte[] maps = Files.readAllBytes(Path.of("/proc/" + pid + "/maps"));
    for (String line : new String(maps, StandardCharsets.UTF_8).lines().toList()) {
      String[] fields = line.split(" +", 6);
      if (fields.length == 6 && fields[1].matches(".w.s") && fields[5].equals(path)) {
        String[] addresses = fields[0].split("-", 2);
        long start = Long.parseUnsignedLong(addresses[0], 16);
        long offset = Long.parseUnsignedLong(fields[2], 16);
        long end = Math.min(Long.parseUnsignedLong(addresses[1], 16), start + size - offset);
        if (start < end) {
          mappings.add(new Mapping(start, end, offset));
        }
      }
    }
    if (mappings.isEmpty()) {
      throw new IOException(
          "process %d has no shared, writable mapping of %s".formatted(pid, path));
    }
  }

  private void register() throws IOException {
    userfaultfd = linux.userfaultfd();
    setArgument(UFFD_API, UFFD_FEATURES_WP_SHMEM_UNPOPULATED_ASYNC, 0);
    linux.ioctl("UFFDIO_API", userfaultfd, UFFDIO_API, argument);
    for (Mapping mapping : mappings) {
      setArgument(mapping.start, mapping.end - mapping.start, UFFDIO_REGISTER_MODE_WP, 0);
      linux.ioctl("UFFDIO_REGISTER", userfaultfd, UFFDIO_REGISTER, argument);
    }
  }

  @Override
  public Tracking kind() {
    return Tracking.PAGEMAP_SCAN;
  }

  @Override
  public BitSet collect() throws IOException {
    BitSet written = new BitSet();
    for (Mapping mapping : mappings) {
      for (long from = mapping.start; from < mapping.end; ) {
        long found = scan(from, mapping.end, WP_MATCHING_AND_CHECK_WPASYNC, PAGE_IS_WRITTEN);
        for (long word = 0; word < found * RANGE_WORDS; word += RANGE_WORDS) {
          written.set(
              mapping.pageAt(ranges.getAtIndex(JAVA_LONG, word)),
              mapping.pageAt(ranges.getAtIndex(JAVA_LONG, word + 1)));
        }
        from = argument.getAtIndex(JAVA_LONG, WALK_END);
      }
      requireRegistered(mapping);
    }
    return written;
  }

  // The scan of addresses that are no longer mapped succeeds and finds nothing.
  private void requireRegistered(Mapping mapping) throws IOException {
    if (scan(mapping.start, mapping.start + PAGE_BYTES, 0, PAGE_IS_WPALLOWED) == 0) {
      throw new IOException(
          "the writer has unmapped the file, or was started without writerEnvironment");
    }
  }

  private long scan(long start, long end, long flags, long category) throws IOException {
    long size = argument.byteSize();
    setArgument(
        size, flags, start, end, 0, ranges.address(), MAX_RANGES, 0, 0, category, 0, category);
    return linux.ioctl("PAGEMAP_SCAN", pagemap, PAGEMAP_SCAN, argument);
  }

  private void setArgument(long... words) {
    MemorySegment.copy(words, 0, argument, JAVA_LONG, 0, words.length);
  }

  @Override
  public boolean covers(int page, long hashOfCopy) {
    return true;
  }

  @Override
  public void close() {
    for (long descriptor : new long[] {pagemap, userfaultfd}) {
      if (descriptor >= 0) {
        linux.close(descriptor);
      }
    }
    pagemap = -1;
    userfaultfd = -1;
    arena.close();
  }
}
