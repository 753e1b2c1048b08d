package io.mycelium.runtime.exec;

import static io.mycelium.runtime.exec.ProgramSettings.mebibytes;

import io.mycelium.api.TaskId;
import io.mycelium.distribution.FullDisk;
import io.mycelium.distribution.bundle.Dependency;
import io.mycelium.distribution.bundle.Image;
import io.mycelium.distribution.bundle.OperationSpec;
import io.mycelium.distribution.bundle.Program;
import io.mycelium.distribution.bundle.SandboxSpec;
import io.mycelium.runtime.LoadException;
import io.mycelium.runtime.LoadRequest;
import io.mycelium.runtime.LoadedSlot;
import io.mycelium.runtime.SlotRefusedException;
import io.mycelium.runtime.SlotStorage;
import io.mycelium.runtime.Tier;
import io.mycelium.runtime.confinement.Confinement;
import io.mycelium.runtime.confinement.ProcessLimits;
import io.mycelium.runtime.context.QuotaWatch;
import io.mycelium.runtime.context.SlotDirectory;
import io.mycelium.runtime.supervisor.SupervisedFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeoutException;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Loads components that are programs. The one file of a request is the folder of their files. */
public final class ProgramTier implements Tier {
  /**
   * The dependencies of the tier.
   *
   * @param owner stands for the node in the marks and control groups of its processes
   * @param processes has the limits of processes and open files, and the time to exit once killed
   * @param confinement limits processes through the operating system, where it can
   * @param nanos a monotonic clock
   */
  public record Settings(
      String owner,
      ProgramSettings programs,
      ProcessLimits processes,
      Sandbox sandbox,
      Confinement confinement,
      LongSupplier nanos) {}

  private final Settings settings;
  private final Set<ProgramSlot> slots = ConcurrentHashMap.newKeySet();

  /** Platform threads: they read pipes, and a sandbox ends with the thread that started it. */
  private final ExecutorService threads =
      Executors.newCachedThreadPool(
          Thread.ofPlatform()
              .daemon()
              .name("program-", 1)
              .inheritInheritableThreadLocals(false)
              .factory());

  private final ProgramQueue queue;

  /** The tier of one node. */
  public ProgramTier(Settings settings) {
    this.settings = settings;
    this.queue = new ProgramQueue(settings.programs(), ProgramQueue.Pace.OF_NODE, threads);
  }

  @Override
  public LoadedSlot load(LoadRequest request) {
    long memoryBytes = memoryBytes(request);
    String remedy = settings.sandbox().remedy();
    Program program = Objects.requireNonNull(request.program());
    if (!request.dependencies().isEmpty() || program.needsSandbox()) {
      requireSandbox();
    }
    if (Sandbox.refusesPrograms(remedy)) {
      throw new LoadException(
          LoadException.Reason.SANDBOX_MISSING, request.slotName() + ": " + remedy);
    }
    Path files = request.jars().getFirst().toAbsolutePath();
    SlotStorage storage = request.storage();
    Image image = program.sandbox().image();
    ImageTree tree = null;
    OperationTrees trees;
    try {
      if (image == null) {
        makeReadOnly(files);
      } else if (image.conda()) {
        tree = ImageTree.ofConda(files);
      } else {
        tree = ImageTree.prepare(files, settings.sandbox().overlay(files, storage.scratch()));
      }
      trees = new OperationTrees(files, program, remedy.isEmpty());
      Files.createDirectories(storage.data());
    } catch (TimeoutException e) {
      throw new LoadException(
          LoadException.Reason.STORAGE_FAILED,
          "%s: the test of an overlay has not ended (%s), and is repeated: reduce the load on the node's disk"
              .formatted(request.slotName(), e.getMessage()),
          true);
    } catch (IOException e) {
      throw new LoadException(
          LoadException.Reason.STORAGE_FAILED,
          "%s: %s".formatted(request.slotName(), FullDisk.orText(e)));
    }
    QuotaWatch state =
        new QuotaWatch(
            new SlotDirectory(storage.data(), storage.dataQuotaBytes()), settings.nanos());
    ProgramSlot slot =
        new ProgramSlot(
            new ProgramSlot.Parts(
                settings,
                request,
                program,
                files,
                trees,
                memoryBytes,
                OperationSpec.NONE,
                remedy.isEmpty() ? settings.sandbox().working() : null,
                new SandboxNames(Path.of("/"), storage.scratch()),
                state,
                queue,
                new KeptSandboxes(threads),
                threads,
                List.of(),
                settings.sandbox().locks().claim(List.of())),
            remedy,
            tree,
            this::loaded);
    slots.add(slot);
    var _ = slot.unloaded().thenRun(() -> slots.remove(slot));
    return slot;
  }

  static void makeReadOnly(Path files) throws IOException {
    try (Stream<Path> all = Files.walk(files)) {
      all.filter(file -> !Files.isSymbolicLink(file))
          .forEach(file -> file.toFile().setWritable(false, false));
    }
  }

  private void requireSandbox() {
    String remedy = settings.sandbox().remedy();
    if (!remedy.isEmpty()) {
      throw new LoadException(
          LoadException.Reason.SANDBOX_MISSING,
          "unsigned commands, images, folders and devices need the sandbox: " + remedy);
    }
  }

  /**
   * The dependency of an image.
   *
   * @throws SlotRefusedException if it is no longer loaded
   */
  public ImageUnpacker unpacker(Dependency wanted) {
    requireSandbox();
    ProgramSlot slot = loaded(wanted);
    Program program = Objects.requireNonNull(slot.request().program());
    // The signer of an image chooses the unpacker, and must not gain its access.
    if (program.network() || !program.sandbox().equals(SandboxSpec.NONE)) {
      throw new LoadException(
          LoadException.Reason.PROCESS_FAILED,
          "%s has the network, folders or devices, so it may not unpack an image: make the image with 'mycelium publish'"
              .formatted(slot.name()));
    }
    return new ImageUnpacker(slot);
  }

  private ProgramSlot loaded(Dependency wanted) {
    return slots.stream()
        .filter(slot -> slot.meets(wanted))
        .max(Comparator.comparing(slot -> slot.request().version()))
        .orElseThrow(() -> SlotRefusedException.unloads(wanted.component().value()));
  }

  private long memoryBytes(LoadRequest request) {
    long totalBytes = settings.programs().totalMemoryBytes();
    if (request.memoryBytes() > totalBytes) {
      throw new LoadException(
          LoadException.Reason.PROCESS_FAILED,
          ("%s asks for %s, and the programs of this node have %s: lower 'memory' in"
                  + " component.yaml, or raise mycelium.programs.total-memory")
              .formatted(
                  request.slotName(), mebibytes(request.memoryBytes()), mebibytes(totalBytes)));
    }
    return request.memoryBytes() > 0
        ? request.memoryBytes()
        : Math.min(settings.programs().defaultMemoryBytes(), totalBytes);
  }

  /**
   * Reserves the memory and the place of a program that an earlier JVM has left.
   *
   * @return gives them back and removes its control group; to be run once, after its end
   */
  public Runnable reserve(SupervisedFolder found) {
    Confinement.Held group = settings.confinement().find(found.record().marks().group());
    if (!found.hasProcesses()) {
      return group::close;
    }
    long memoryBytes = found.record().resources().memoryBytes();
    queue.reserve(memoryBytes);
    return () -> {
      group.close();
      queue.release(memoryBytes);
    };
  }

  /** Changes how many attempts may run at once; none is stopped. */
  public void limit(int maxRunning) {
    queue.limit(maxRunning);
  }

  /** The memory with which one more attempt would start at once. */
  public long freeBytes() {
    return queue.freeBytes();
  }

  /** The memory for programs that the running attempts of these tasks leave. */
  public long bytesLeftBy(Predicate<TaskId> tasks) {
    return settings.programs().totalMemoryBytes()
        - slots.stream().mapToLong(slot -> slot.reservedBytes(tasks)).sum();
  }

  /** Kills all attempts; completes when their processes are gone, or their time is over. */
  public CompletableFuture<Void> end() {
    return CompletableFuture.allOf(
        slots.stream()
            .map(slot -> slot.unload(Duration.ZERO))
            .toArray(CompletableFuture<?>[]::new));
  }
}
