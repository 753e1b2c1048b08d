package io.mycelium.ram;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;

import io.mycelium.support.AtomicFile;
import java.io.IOException;
import java.io.InputStream;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Checks both trackers when the component loads, and gives each region the best that works. */
final class Trackers {
  private static final int CHECKED_PAGES = 64;
  private static final Path SHARED_MEMORY = Path.of("/dev/shm");

  private final Host host;
  private final PageHash hash;
  private final Path directory;
  private @Nullable Linux linux;
  private String scanProblem = "";

  /**
   * Runs the self-checks.
   *
   * @param directory keeps the library that programs preload
   * @throws IOException if the hash sweep fails its check, so that no tracker is left
   */
  Trackers(Host host, PageHash hash, Path directory) throws IOException {
    this.host = host;
    this.hash = hash;
    this.directory = directory;
    Path file = temporaryFile(Pages.bytes(CHECKED_PAGES));
    try (Arena arena = host.arena()) {
      MemorySegment region = Pages.mapWritable(file, Pages.bytes(CHECKED_PAGES), arena);
      check(sweep(region), region);
      try {
        Linux calls = new Linux();
        check(PagemapScan.open(calls, ProcessHandle.current().pid(), file, host.arena()), region);
        linux = calls;
      } catch (IOException | RuntimeException e) {
        scanProblem =
            "PAGEMAP_SCAN is not available (%s), so regions are hashed; it needs Linux 6.7 on x86-64, and a seccomp profile that allows userfaultfd"
                .formatted(e.getMessage());
        host.warn(scanProblem);
      }
    } finally {
      Files.delete(file);
    }
  }

  /** Writes to some pages and expects exactly those, in three rounds. Closes the tracker. */
  static void check(DirtyPageTracker tracker, MemorySegment region) throws IOException {
    try (tracker) {
      tracker.collect();
      for (int step : new int[] {3, 7, Integer.MAX_VALUE}) {
        BitSet written = new BitSet();
        for (int page = step; page < Pages.count(region); page += step) {
          long at = Pages.bytes(page) + page;
          region.set(JAVA_BYTE, at, (byte) (region.get(JAVA_BYTE, at) + 1));
          written.set(page);
        }
        BitSet found = tracker.collect();
        if (!found.equals(written)) {
          throw new IOException(
              "%s failed its self-check: written=%s, found=%s"
                  .formatted(tracker.kind(), written, found));
        }
      }
    }
  }

  /** A new empty file, in memory if the machine has room for this much there. */
  Path temporaryFile(long bytes) throws IOException {
    boolean fits =
        Files.isWritable(SHARED_MEMORY)
            && Files.getFileStore(SHARED_MEMORY).getUsableSpace() >= bytes;
    Path parent = fits ? SHARED_MEMORY : directory;
    return Files.createTempFile(parent, "mycelium-ram-", "");
  }

  /** Why this node can't use {@code PAGEMAP_SCAN}; empty if it can. */
  String scanProblem() {
    return scanProblem;
  }

  PageHash hash() {
    return hash;
  }

  DirtyPageTracker best(Path file, MemorySegment region, long writerPid) {
    if (linux != null && writerPid != 0) {
      try {
        return PagemapScan.open(linux, writerPid, file, host.arena());
      } catch (IOException e) {
        return demote(file, region, e);
      }
    }
    return sweep(region);
  }

  /** Logs why the scan of a region has failed, and returns its replacement. */
  DirtyPageTracker demote(Path file, MemorySegment region, IOException cause) {
    host.warn("%s is hashed, because PAGEMAP_SCAN failed: %s".formatted(file, cause));
    return sweep(region);
  }

  DirtyPageTracker sweep(MemorySegment region) {
    return new HashSweep(region, hash, host.arena());
  }

  Map<String, String> writerEnvironment(Path file) throws IOException {
    if (linux == null) {
      return Map.of();
    }
    byte[] code;
    try (InputStream resource = Trackers.class.getResourceAsStream("track-writes.so")) {
      code = Objects.requireNonNull(resource).readAllBytes();
    }
    Path library =
        directory.toAbsolutePath().resolve("track-writes-%08x.so".formatted(Arrays.hashCode(code)));
    if (library.toString().matches("(?s).*[\\s:].*")) {
      host.warn("%s is hashed, because LD_PRELOAD can't name %s".formatted(file, library));
      return Map.of();
    }
    // Replaced each time, since a power failure may have left a truncated file.
    AtomicFile.replace(library, Files.createTempFile(directory, "library-", ""), code);
    return Map.of("LD_PRELOAD", library.toString(), "MYCELIUM_TRACKED_FILE", file.toString());
  }
}
