package io.mycelium.runtime.exec;

import io.mycelium.api.ComponentId;
import io.mycelium.api.TaskId;
import io.mycelium.distribution.bundle.Dependency;
import io.mycelium.distribution.bundle.Image;
import io.mycelium.distribution.bundle.OperationSpec;
import io.mycelium.distribution.bundle.Program;
import io.mycelium.runtime.AttemptSpec;
import io.mycelium.runtime.LoadRequest;
import io.mycelium.runtime.LoadedSlot;
import io.mycelium.runtime.SlotRefusedException;
import io.mycelium.runtime.UnloadOutcome;
import io.mycelium.runtime.context.QuotaWatch;
import io.mycelium.runtime.context.SlotDirectory;
import io.mycelium.runtime.memory.MemoryFigure;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The verified files of a program, and its attempts that wait or run. */
final class ProgramSlot implements LoadedSlot {
  /**
   * The parts that the slot's attempts share.
   *
   * @param files the folder of the component's files
   * @param memoryBytes the limit of each attempt
   * @param spec that of one attempt
   * @param sandbox null if attempts run without one
   * @param state watches the quota of the component's state folder, and of a resident's volumes
   * @param images those of one attempt
   * @param claim the exclusive devices of one attempt
   */
  record Parts(
      ProgramTier.Settings node,
      LoadRequest request,
      Program program,
      Path files,
      OperationTrees trees,
      long memoryBytes,
      OperationSpec spec,
      Sandbox.@Nullable Working sandbox,
      SandboxNames names,
      QuotaWatch state,
      ProgramQueue queue,
      KeptSandboxes kept,
      Executor threads,
      List<ImageTree> images,
      DeviceLocks.Claim claim) {
    /** The image that is the attempt's root. */
    Optional<ImageTree> root() {
      return images.stream().filter(image -> !image.conda()).findFirst();
    }

    /** Whether the program is process 1 of its sandbox, for lack of a shell. */
    boolean isProcessOne() {
      return root().filter(image -> !image.hasShell()).isPresent();
    }

    /** The folders of an attempt as its program sees them. */
    ProgramFolders seen(ProgramFolders folders) {
      return sandbox == null ? folders : ProgramFolders.SANDBOXED;
    }

    /**
     * The parts of one attempt. A health check runs in all files of the component, and shares the
     * devices of the attempt that it checks.
     */
    Parts of(AttemptSpec attempt, List<ImageTree> its) {
      OperationSpec own = program.specOf(attempt.operation());
      long asked = attempt.options().claim().memoryBytes();
      long declared = own.memoryBytes() > 0 ? own.memoryBytes() : memoryBytes;
      return new Parts(
          node,
          request,
          program,
          files,
          trees,
          asked > 0 ? asked : declared,
          attempt.isCheck() ? OperationSpec.NONE : own,
          sandbox,
          names,
          ImageVolumes.folder(this, attempt).map(state::and).orElse(state),
          queue,
          kept,
          threads,
          its,
          node.sandbox().locks().claim(attempt.isCheck() ? List.of() : exclusiveOffers()));
    }

    private List<HostOffer> exclusiveOffers() {
      return node.programs().offers().stream()
          .filter(
              offer ->
                  offer.exclusive()
                      && offer.components().contains(request.component())
                      && program.sandbox().devices().contains(offer.name()))
          .toList();
    }

    /** A copy with the node's sandbox, which may have begun to work since the load. */
    Parts withCurrentSandbox() {
      return new Parts(
          node,
          request,
          program,
          files,
          trees,
          memoryBytes,
          spec,
          node.sandbox().working(),
          names,
          state,
          queue,
          kept,
          threads,
          images,
          claim);
    }
  }

  private volatile Parts parts;
  private final String whyNoSandbox;
  private final Set<ProgramAttempt> attempts = ConcurrentHashMap.newKeySet();
  private final CompletableFuture<UnloadOutcome> unloaded = new CompletableFuture<>();
  private final @Nullable ImageTree tree;
  private final Function<Dependency, ProgramSlot> others;

  /** The attempts of other slots that run in this image, and so end before it is unloaded. */
  private final Set<ProgramAttempt> users = ConcurrentHashMap.newKeySet();

  private volatile boolean unloading;

  /** The slot of a program, or with a tree that of an image; {@code others} finds loaded slots. */
  ProgramSlot(
      Parts parts,
      String whyNoSandbox,
      @Nullable ImageTree tree,
      Function<Dependency, ProgramSlot> others) {
    this.parts = parts;
    this.whyNoSandbox = whyNoSandbox;
    this.tree = tree;
    this.others = others;
  }

  LoadRequest request() {
    return parts.request();
  }

  KeptSandboxes kept() {
    return parts.kept();
  }

  boolean meets(Dependency wanted) {
    return !unloading
        && wanted.component().equals(request().component())
        && wanted.range().contains(request().version());
  }

  @Override
  public String name() {
    return parts.request().slotName();
  }

  @Override
  public Optional<String> confinement() {
    if (tree != null) {
      return Optional.of(
          tree.writable() ? "unpacked; each attempt gets an overlay" : "unpacked; read-only");
    }
    return Optional.of(
        "%s; %s and %d processes for each attempt; control groups: %s"
            .formatted(
                parts.sandbox() == null
                    ? "no sandbox (%s)".formatted(whyNoSandbox)
                    : "bubblewrap sandbox " + network(),
                ProgramSettings.mebibytes(parts.memoryBytes()),
                parts.node().processes().pids(),
                parts.node().confinement().describe()));
  }

  private String network() {
    if (parts.program().network()) {
      return "with network";
    }
    return parts.program().operations().values().stream().allMatch(each -> each.health() == null)
        ? "without network"
        : "with network for the operations that have a port";
  }

  @Override
  public long memoryBytes() {
    return attempts.stream().mapToLong(ProgramAttempt::memoryBytes).sum();
  }

  long reservedBytes(Predicate<TaskId> tasks) {
    return attempts.stream().mapToLong(attempt -> attempt.reservedBytes(tasks)).sum();
  }

  @Override
  public List<MemoryFigure> memory() {
    return List.of(
        new MemoryFigure(
            MemoryFigure.Kind.PROGRAMS,
            memoryBytes(),
            "resident memory of the processes of its attempts, without mapped files",
            "sampled several times a second"));
  }

  @Override
  public int runningTasks() {
    return attempts.size();
  }

  @Override
  public synchronized ProgramAttempt run(AttemptSpec spec) {
    if (unloading) {
      throw SlotRefusedException.unloads(name());
    }
    if (parts.sandbox() == null) {
      parts = parts.withCurrentSandbox();
    }
    List<ProgramSlot> images = request().dependencies().stream().map(others).toList();
    ProgramAttempt attempt =
        new ProgramAttempt(
            parts.of(
                spec, images.stream().map(image -> image.treeFor(request().component())).toList()),
            spec);
    images.forEach(image -> image.addUser(attempt));
    attempts.add(attempt);
    var _ = attempt.result().thenRun(() -> attempts.remove(attempt));
    attempt.enqueue();
    return attempt;
  }

  /** A program gets only its own images, since those of others may be restricted. */
  private ImageTree treeFor(ComponentId program) {
    Image image = parts.program().sandbox().image();
    if (tree == null
        || image == null
        || !image.componentFor(program).equals(request().component())) {
      throw new IllegalArgumentException("%s is no image of %s".formatted(name(), program));
    }
    return tree;
  }

  private synchronized void addUser(ProgramAttempt attempt) {
    users.add(attempt);
    var _ = attempt.result().thenRun(() -> users.remove(attempt));
    if (unloading) {
      attempt.cancelWithin(Duration.ZERO);
    }
  }

  @Override
  public boolean protectsInputs() {
    return parts.sandbox() != null;
  }

  @Override
  public synchronized CompletableFuture<UnloadOutcome> unload(Duration deadline) {
    List<ProgramAttempt> open = Stream.concat(attempts.stream(), users.stream()).toList();
    open.forEach(attempt -> attempt.cancelWithin(deadline.dividedBy(2)));
    if (!unloading) {
      unloading = true;
      long begun = parts.node().nanos().getAsLong();
      var _ =
          CompletableFuture.allOf(
                  open.stream().map(ProgramAttempt::result).toArray(CompletableFuture<?>[]::new))
              .thenRunAsync(() -> unloaded.complete(proof(open, begun)), parts.threads());
    }
    return unloaded;
  }

  private UnloadOutcome proof(List<ProgramAttempt> ended, long begunNanos) {
    List<Long> left = new ArrayList<>(parts.kept().endAll());
    ended.forEach(attempt -> left.addAll(attempt.left()));
    parts.request().facilities().close();
    new SlotDirectory(parts.request().storage().scratch(), 0).delete();
    long millis = TimeUnit.NANOSECONDS.toMillis(parts.node().nanos().getAsLong() - begunNanos);
    return left.isEmpty()
        ? new UnloadOutcome.Unloaded(millis, 0, 0)
        : new UnloadOutcome.Leaked(
            "processes %s did not end when they were killed".formatted(left));
  }

  CompletableFuture<UnloadOutcome> unloaded() {
    return unloaded;
  }

  @Override
  public CompletableFuture<String> died() {
    return new CompletableFuture<>();
  }
}
