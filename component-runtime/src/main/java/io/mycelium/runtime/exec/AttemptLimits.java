package io.mycelium.runtime.exec;

import static io.mycelium.runtime.exec.ProgramSettings.mebibytes;

import io.mycelium.runtime.confinement.Confinement;
import io.mycelium.runtime.confinement.ProcessUsage;
import io.mycelium.runtime.confinement.UsageMeter;
import io.mycelium.runtime.context.SlotDirectory;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Measures a running attempt against its limits of memory, processes and disk space. */
final class AttemptLimits {
  /** The failure code of an attempt that writes too much. */
  static final String DISK = "disk-limit";

  private static final String MEMORY = "memory-limit";
  private static final int BLOCK_BYTES = 512;
  private static final int KILLED = 128 + 9;
  private static final Pattern OUT_OF_MEMORY = Pattern.compile("(?i)memory|alloc");
  private static final Pattern OUT_OF_FILES = Pattern.compile("(?i)too many open files");

  /** With less free space, an attempt is stopped once it holds more than is left. */
  static final long RESERVE_BYTES = 512L << 20;

  private static final Duration WALK_EVERY = Duration.ofMillis(500);

  /** Walks of large folders take at most this fraction of the time. */
  private static final int WALK_SHARE = 10;

  private final ProgramSlot.Parts slot;
  private final List<Path> written;
  private final Runnable outOfRoom;
  private final LongSupplier nanos;
  private long walkAtNanos;
  private volatile long memoryBytes;

  /** The first excess of a quota. It stands even if the program deletes files while it stops. */
  private @Nullable String overQuota;

  private long graceFromNanos;

  /** The limits of an attempt that writes to these files and folders; the first must exist. */
  AttemptLimits(ProgramSlot.Parts slot, List<Path> written, Runnable outOfRoom) {
    this.outOfRoom = outOfRoom;
    this.slot = slot;
    this.written = written;
    this.nanos = slot.node().nanos();
    this.walkAtNanos = nanos.getAsLong();
  }

  /** The memory at the last check. */
  long memoryBytes() {
    return memoryBytes;
  }

  /**
   * Throws if these processes and their descendants exceed a limit. An excess of a quota is only
   * {@linkplain #isOverQuota noted}, as long as the disk has its reserve.
   */
  void check(List<ProcessHandle> roots, UsageMeter meter) throws AttemptException {
    meter.sample(roots);
    List<ProcessUsage> trees =
        roots.stream().map(root -> ProcessUsage.of(root, slot.memoryBytes())).toList();
    ProcessUsage usage =
        new ProcessUsage(
            trees.stream().mapToLong(ProcessUsage::memoryBytes).sum(),
            trees.stream().mapToLong(ProcessUsage::threads).sum());
    memoryBytes = usage.memoryBytes();
    if (usage.threads() > slot.node().processes().pids()) {
      throw overProcesses("the program ran %d processes and threads".formatted(usage.threads()));
    }
    if (usage.memoryBytes() > slot.memoryBytes()) {
      meter.saw(usage.memoryBytes());
      throw overMemory("the program used %s of memory".formatted(mebibytes(usage.memoryBytes())));
    }
    long freeBytes = written.getFirst().toFile().getUsableSpace();
    long now = nanos.getAsLong();
    if (freeBytes < RESERVE_BYTES || now - walkAtNanos >= 0) {
      long bytes = usedBytes(written);
      boolean mayExceed =
          bytes > slot.node().programs().maxDiskBytes() || freeBytes < RESERVE_BYTES;
      checkDisk(
          "wrote",
          mayExceed && slot.program().runsCommands()
              ? bytesWithoutHoles(written).orElse(bytes)
              : bytes,
          freeBytes);
      if (overQuota == null) {
        overQuota = slot.state().overQuota();
        graceFromNanos = nanos.getAsLong();
      }
      walkAtNanos = now + Math.max(WALK_EVERY.toNanos(), (nanos.getAsLong() - now) * WALK_SHARE);
    }
    if (isOverQuota()
        && slot.request().storage().data().toFile().getUsableSpace() < RESERVE_BYTES) {
      checkQuota();
    }
  }

  /** Whether a check has found the state folder or the volumes above their quota. */
  boolean isOverQuota() {
    return overQuota != null;
  }

  /** Throws if a program above its quota has had its time to stop, which a pause starts anew. */
  void checkGrace(boolean wasPaused) throws AttemptException {
    long now = nanos.getAsLong();
    if (wasPaused) {
      graceFromNanos = now;
    } else if (now - graceFromNanos >= slot.node().programs().stopGrace().toNanos()) {
      checkQuota();
    }
  }

  /** Throws if a check has found an excess of a quota. */
  void checkQuota() throws AttemptException {
    if (overQuota != null) {
      throw new AttemptException(DISK, overQuota);
    }
  }

  /** Throws if the kernel has enforced a limit between two checks. */
  void checkKernel(Confinement.Held held) throws AttemptException {
    Optional<Confinement.Shortage> shortage = held.shortage();
    if (shortage.isPresent()) {
      throw switch (shortage.get()) {
        case MEMORY -> overMemory("the kernel killed a process of the program for its memory");
        case PROCESSES -> overProcesses("the kernel refused the program a process or thread");
        case MACHINE_MEMORY ->
            new AttemptException(
                MEMORY,
                ("the kernel killed a process of the program because the machine ran out of memory;"
                        + " programs may use %s of it: free memory, or lower mycelium.programs.total-memory")
                    .formatted(mebibytes(slot.node().programs().totalMemoryBytes())));
      };
    }
  }

  /** A clause on the limit that a failed program may have met; empty if nothing points to one. */
  String hint(int status, String lastLine) {
    if (OUT_OF_FILES.matcher(lastLine).find()) {
      return ", perhaps at its limit of %d open files (mycelium.isolation.process.max-files)"
          .formatted(slot.node().processes().files());
    }
    return status == KILLED || OUT_OF_MEMORY.matcher(lastLine).find()
        ? ", perhaps at its limit of %s ('memory' in component.yaml, or --memory)"
            .formatted(mebibytes(slot.memoryBytes()))
        : "";
  }

  private AttemptException overMemory(String what) {
    return new AttemptException(
        MEMORY,
        "%s, the limit is %s: raise 'memory' in component.yaml, or the task's --memory"
            .formatted(what, mebibytes(slot.memoryBytes())));
  }

  private AttemptException overProcesses(String what) {
    return new AttemptException(
        "process-limit",
        "%s, the limit is %d: start fewer, or raise mycelium.isolation.process.max-pids"
            .formatted(what, slot.node().processes().pids()));
  }

  static long usedBytes(List<Path> paths) {
    return paths.stream().mapToLong(each -> new SlotDirectory(each, 0).usedBytes()).sum();
  }

  /**
   * The size of the files, of which those without any permission count by their blocks. A
   * workflow's job has such a file in the place of each that was not sent. Java can't read the
   * blocks of a file, so this is empty without GNU find.
   */
  static OptionalLong bytesWithoutHoles(List<Path> paths) {
    List<String> command = new ArrayList<>(List.of("find"));
    paths.forEach(path -> command.add(path.toAbsolutePath().toString()));
    command.addAll(List.of("-printf", "%y %m %s %b\n"));
    try (BufferedReader files =
        new ProcessBuilder(command)
            .redirectError(ProcessBuilder.Redirect.DISCARD)
            .start()
            .inputReader()) {
      return files
          .lines()
          .map(line -> line.split(" ", -1))
          .mapToLong(
              file ->
                  file[0].equals("d")
                      ? 0
                      : file[1].equals("0")
                          ? Long.parseLong(file[3]) * BLOCK_BYTES
                          : Long.parseLong(file[2]))
          .reduce(Long::sum);
    } catch (IOException | UncheckedIOException _) {
      return OptionalLong.empty();
    }
  }

  /** Throws if there is no room for copies of inputs with this total size. */
  void checkCopies(long bytes) throws AttemptException {
    checkDisk(
        "would write, with the copies of inputs among its outputs,",
        usedBytes(written) + bytes,
        Math.max(0, written.getFirst().toFile().getUsableSpace() - bytes));
    overQuota = slot.state().overQuota();
    checkQuota();
  }

  private void checkDisk(String verb, long bytes, long freeBytes) throws AttemptException {
    long maxBytes = slot.node().programs().maxDiskBytes();
    if (bytes > maxBytes) {
      throw new AttemptException(
          DISK,
          "the program %s %s, the limit is %s: write less, or raise mycelium.programs.max-disk"
              .formatted(verb, mebibytes(bytes), mebibytes(maxBytes)));
    }
    if (freeBytes < Math.min(bytes, RESERVE_BYTES)) {
      outOfRoom.run();
      throw new AttemptException(
          DISK,
          "the program %s %s, and the node's disk has %s left: free disk space, or write less"
              .formatted(verb, mebibytes(bytes), mebibytes(freeBytes)));
    }
  }
}
