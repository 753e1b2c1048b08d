package io.mycelium.runtime.exec;

import static io.mycelium.runtime.exec.ProgramSettings.mebibytes;

import io.mycelium.runtime.confinement.ProcessUsage;
import io.mycelium.runtime.context.SlotDirectory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.LongSupplier;

/** Measures a running attempt against its limits of memory, processes and disk space. */
final class AttemptLimits {
  /** The failure code of an attempt that writes too much. */
  static final String DISK = "disk-limit";

  /** With less free space, an attempt is stopped once it holds more than is left. */
  private static final long RESERVE_BYTES = 512L << 20;

  private static final Duration WALK_EVERY = Duration.ofMillis(500);

  /** Walks of large folders take at most this fraction of the time. */
  private static final int WALK_SHARE = 10;

  private final ProgramSlot.Parts slot;
  private final List<Path> written;
  private final LongSupplier nanos;
  private long walkAtNanos;
  private volatile long memoryBytes;

  /** The limits of an attempt that writes to these files and folders; the first must exist. */
  AttemptLimits(ProgramSlot.Parts slot, List<Path> written) {
    this.slot = slot;
    this.written = written;
    this.nanos = slot.node().nanos();
    this.walkAtNanos = nanos.getAsLong();
  }

  /** The memory at the last check. */
  long memoryBytes() {
    return memoryBytes;
  }

  /** Throws if a limit is exceeded. */
  void check(ProcessHandle root) throws AttemptException {
    ProcessUsage usage = ProcessUsage.of(root, slot.memoryBytes());
    memoryBytes = usage.memoryBytes();
    int pids = slot.node().processes().pids();
    if (usage.threads() > pids) {
      throw new AttemptException(
          "process-limit",
          ("the program ran %d processes and threads, the limit is %d: start fewer, or raise"
                  + " mycelium.isolation.process.max-pids")
              .formatted(usage.threads(), pids));
    }
    if (usage.memoryBytes() > slot.memoryBytes()) {
      throw new AttemptException(
          "memory-limit",
          "the program used %s of memory, the limit is %s: raise 'memory' in component.yaml"
              .formatted(mebibytes(usage.memoryBytes()), mebibytes(slot.memoryBytes())));
    }
    long freeBytes = written.getFirst().toFile().getUsableSpace();
    long now = nanos.getAsLong();
    if (freeBytes < RESERVE_BYTES || now - walkAtNanos >= 0) {
      checkDisk(freeBytes);
      walkAtNanos = now + Math.max(WALK_EVERY.toNanos(), (nanos.getAsLong() - now) * WALK_SHARE);
    }
  }

  private void checkDisk(long freeBytes) throws AttemptException {
    long maxBytes = slot.node().programs().maxDiskBytes();
    long bytes = written.stream().mapToLong(each -> new SlotDirectory(each, 0).usedBytes()).sum();
    if (bytes > maxBytes) {
      throw new AttemptException(
          DISK,
          "the program wrote %s, the limit is %s: write less, or raise mycelium.programs.max-disk"
              .formatted(mebibytes(bytes), mebibytes(maxBytes)));
    }
    if (freeBytes < Math.min(bytes, RESERVE_BYTES)) {
      throw new AttemptException(
          DISK,
          "the program wrote %s, and the node's disk has %s left: free disk space, or write less"
              .formatted(mebibytes(bytes), mebibytes(freeBytes)));
    }
    String overQuota = slot.state().overQuota();
    if (overQuota != null) {
      throw new AttemptException(DISK, overQuota);
    }
  }
}
