package io.mycelium.runtime.leak;

import com.sun.management.HotSpotDiagnosticMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Finds the slot that filled the heap of the node's previous process. A JVM that runs out of memory
 * writes a dump before it exits ({@code -XX:+HeapDumpOnOutOfMemoryError}, with {@code
 * -XX:+ExitOnOutOfMemoryError}), and the next one has a child JVM analyze it. The dump contains all
 * of the node's data, so only the owner can read its folder, and it is deleted right after the
 * analysis.
 */
public final class FullHeap {
  /** How long the analysis may delay a start, on top of the start's own limit. */
  public static final Duration WALK_LIMIT = Duration.ofSeconds(45);

  /** The child's heap: 5.3 bytes for each object of a dump, plus the objects still to visit. */
  static final int WALK_HEAP_MEGABYTES = 512;

  /**
   * The usual ratio, since references of four bytes take eight in a dump. A heap of the smallest
   * objects has a ratio of three, and its dump is cut off if the disk has no room.
   */
  private static final int DUMPED_PER_HEAP_BYTE = 2;

  private final Path folder;
  private final Path dump;
  private final long maxHeapBytes;
  private final long keepFreeBytes;
  private final Duration walkLimit;

  /**
   * Creates the object without touching the disk.
   *
   * @param folder a folder for this dump alone; created when needed, and readable only by its owner
   * @param maxHeapBytes the maximum heap of both the previous process and this one
   * @param keepFreeBytes the disk space that must stay free beside a dump
   * @param walkLimit how long the analysis may take; {@link #WALK_LIMIT} for a node
   */
  public FullHeap(Path folder, long maxHeapBytes, long keepFreeBytes, Duration walkLimit) {
    this.folder = folder;
    this.dump = folder.resolve("full.hprof");
    this.maxHeapBytes = maxHeapBytes;
    this.keepFreeBytes = keepFreeBytes;
    this.walkLimit = walkLimit;
  }

  /** How the previous process ended. */
  public sealed interface Last {
    /** The process did not run out of memory. */
    record Nothing() implements Last {}

    /**
     * The process ran out of memory because of this slot.
     *
     * @param slot the name of its class loader
     * @param evidence the human-readable evidence
     */
    record FilledBy(String slot, String evidence) implements Last {}

    /**
     * The process ran out of memory for an unknown cause.
     *
     * @param reason a human-readable explanation
     */
    record Unknown(String reason) implements Last {}
  }

  /** Analyzes the dump that the previous process has left, and deletes it. Blocks; never fails. */
  public Last last() {
    if (!Files.exists(dump)) {
      return new Last.Nothing();
    }
    String heap = Long.toString(maxHeapBytes);
    long bytes = dump.toFile().length();
    if (bytes > HprofFile.MAX_BYTES) {
      clear();
      return new Last.Unknown(
          "its dump has %d bytes, the limit is %d".formatted(bytes, HprofFile.MAX_BYTES));
    }
    try (HeapWalk walk =
        new HeapWalk(folder.resolve("filler.txt"), walkLimit, WALK_HEAP_MEGABYTES)) {
      return switch (walk.of(dump, List.of(HeapWalkMain.FILLER, heap))) {
        case HeapWalk.Answer.Failed(String reason) -> new Last.Unknown(reason);
        case HeapWalk.Answer.Lines(var lines) ->
            lines.entrySet().stream()
                .findFirst()
                .<Last>map(line -> new Last.FilledBy(line.getKey(), line.getValue()))
                .orElseGet(
                    () -> new Last.Unknown("no component retained more than half of the heap"));
      };
    } catch (IOException e) {
      return new Last.Unknown("the dump can't be analysed: " + e.getMessage());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return new Last.Unknown("the analysis was interrupted");
    } finally {
      clear();
    }
  }

  /**
   * Tells this JVM where to write a dump when it lacks memory.
   *
   * @return why the JVM will write no dump; empty if it will
   */
  public Optional<String> arm() {
    try {
      OwnFolder.open(folder);
      long expected = DUMPED_PER_HEAP_BYTE * maxHeapBytes;
      long room = Files.getFileStore(folder).getUsableSpace() - keepFreeBytes;
      if (expected > HprofFile.MAX_BYTES || expected > room) {
        return Optional.of(
            "a dump may need %d bytes, the disk has %d available, and the limit is %d"
                .formatted(expected, Math.max(0, room), HprofFile.MAX_BYTES));
      }
      var jvm = ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
      jvm.setVMOption("HeapDumpPath", dump.toString());
      jvm.setVMOption("HeapDumpOnOutOfMemoryError", "true");
      return Optional.empty();
    } catch (IOException | RuntimeException e) {
      return Optional.of("%s can't be used: %s".formatted(folder, e.getMessage()));
    }
  }

  private void clear() {
    try {
      Files.deleteIfExists(dump);
    } catch (IOException e) {
      // The JVM overwrites no file, so the next lack of memory leaves no new dump either.
      dump.toFile().deleteOnExit();
    }
  }
}
