package io.mycelium.node.attempt;

import io.mycelium.actors.agent.runner.AttemptLogs;
import io.mycelium.actors.agent.runner.SlotTasks;
import io.mycelium.actors.instance.ListedFiles;
import io.mycelium.actors.instance.TaskFile;
import io.mycelium.distribution.FullDisk;
import io.mycelium.distribution.file.FileStoreException;
import io.mycelium.distribution.file.FileStoreException.Reason;
import io.mycelium.runtime.AttemptFolders;
import io.mycelium.runtime.AttemptResult;
import io.mycelium.runtime.AttemptSpec;
import io.mycelium.runtime.AttemptUpdate;
import io.mycelium.runtime.AttemptUsage;
import io.mycelium.runtime.FailureCode;
import io.mycelium.runtime.RunningTask;
import io.mycelium.runtime.TaskOutcome;
import io.mycelium.runtime.exec.StdoutFile;
import io.mycelium.runtime.lifecycle.LeaseHolder;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Wraps an attempt with the handling of its files. {@link #start} stages the inputs, runs the
 * attempt in its slot, and stores the outputs and the log.
 */
final class StoredAttempt implements RunningTask {
  private static final Logger LOG = LoggerFactory.getLogger(StoredAttempt.class);

  static final String INPUTS_UNAVAILABLE = "inputs-unavailable";
  private static final String OUTPUTS_NOT_STORED = "outputs-not-stored";

  /** An outcome waits no longer for its log, which {@link LateLogs} then records. */
  private static final Duration LOG_LIMIT = Duration.ofSeconds(5);

  /** Inherits nothing, because the caller may be a component's thread with its class loader. */
  private static final ThreadFactory THREADS =
      Thread.ofVirtual().name("attempt-files").inheritInheritableThreadLocals(false).factory();

  private static final Executor OWN_THREAD = step -> THREADS.newThread(step).start();

  /** How an attempt gets its input files. */
  enum Inputs {
    /** As copies of its own. */
    COPIED,
    /** As links to the store's files, which it can't change. */
    LINKED,
    /** Not at all: it is a run, which names files by digest. Its steps get and store them. */
    NAMED
  }

  private final AttemptSpec spec;
  private final LeaseHolder holder;
  private final Inputs inputs;
  private final List<TaskFile> files;
  private final AttemptStore store;
  private final AttemptLogs.Log log;
  private final @Nullable AdoptableAttempt adoption;
  private final Path folder;
  private final AttemptFolders folders;
  private final Runnable releaseClaims;
  private final CompletableFuture<AttemptResult> result = new CompletableFuture<>();

  /** The attempt in its slot; null until the inputs are staged. */
  private volatile @Nullable RunningTask running;

  private boolean cancelled;

  /** The thread that moves inputs or outputs, which a cancellation interrupts. */
  private @Nullable Thread mover;

  /** {@code adoption} is null if the attempt's program must end with this JVM. */
  StoredAttempt(
      AttemptSpec spec,
      Inputs inputs,
      AttemptStore store,
      AttemptLogs.Log log,
      @Nullable AdoptableAttempt adoption) {
    this.spec = spec;
    this.holder = new LeaseHolder(spec.task(), spec.attempt());
    this.inputs = inputs;
    this.files = inputs == Inputs.NAMED ? List.of() : ListedFiles.files(spec.options().files());
    this.store = store;
    this.log = log;
    this.adoption = adoption;
    this.folder = store.folderOf(holder);
    this.folders = new AttemptFolders(folder);
    this.releaseClaims = store.holdClaims(spec.task());
  }

  /**
   * Returns at once. Only a step that has files to move takes a thread.
   *
   * @param cleared completes when no program of an earlier attempt is in the way
   */
  void start(SlotTasks slot, CompletableFuture<Void> cleared) {
    if (spec.options().sharesSandbox()) {
      store.groups().follow(spec, this);
    }
    var _ =
        cleared
            .thenCompose(_ -> stage())
            .thenCompose(
                end -> end.map(CompletableFuture::completedFuture).orElseGet(() -> run(slot)))
            .exceptionally(wrapped -> broken("start it", wrapped))
            .thenCompose(this::store)
            .whenComplete((_, wrapped) -> Optional.ofNullable(wrapped).ifPresent(this::notStored));
  }

  /** Completes with the attempt's end if it must not run. */
  private CompletableFuture<Optional<AttemptResult>> stage() {
    return files.isEmpty() || spec.resumes() || isCancelled()
        ? CompletableFuture.completedFuture(Optional.empty())
        : CompletableFuture.supplyAsync(this::stageNow, OWN_THREAD);
  }

  private Optional<AttemptResult> stageNow() {
    try {
      interruptibly(
          () -> store.stage(files, folders, inputs == Inputs.LINKED, spec.listener()::progress));
      return Optional.empty();
    } catch (RuntimeException e) {
      String reason = FailureCode.marked(INPUTS_UNAVAILABLE, String.valueOf(e.getMessage()));
      boolean isFull = e instanceof FileStoreException full && full.reason() == Reason.NO_ROOM;
      return Optional.of(
          isCancelled()
              ? AttemptResult.CANCELLED
              : AttemptResult.failed(reason).outOfRoomIf(isFull));
    }
  }

  private CompletableFuture<AttemptResult> run(SlotTasks slot) {
    RunningTask begun = begin(slot);
    running = begun;
    if (isCancelled()) {
      begun.cancel();
    }
    return begun.result().thenApply(this::withDisk);
  }

  private RunningTask begin(SlotTasks slot) {
    if (inputs != Inputs.NAMED && isCancelled()) {
      return RunningTask.ended(AttemptResult.CANCELLED);
    }
    AttemptSpec staged = spec.in(folders).reportingTo(this::logOrForward);
    return slot.run(adoption == null ? staged : staged.adoptableBy(adoption.adoptable()));
  }

  private AttemptResult broken(String step, Throwable wrapped) {
    return withDisk(
        AttemptResult.failed(
            "the node could not %s: %s".formatted(step, FullDisk.orText(wrapped.getCause()))));
  }

  /** Ends an attempt whose storing has thrown unexpectedly, unless it has reported its result. */
  private void notStored(Throwable wrapped) {
    String reason = "the node could not store the result: " + FullDisk.orText(wrapped.getCause());
    report(AttemptResult.failed(FailureCode.marked(OUTPUTS_NOT_STORED, reason)));
    LOG.warn("storing {} has failed", holder, wrapped);
    // The next start needs the folder of an adoptable program to find its processes.
    if (adoption == null) {
      AttemptStore.delete(folder);
    }
    var _ = log.close();
  }

  /** A failure does not say reliably that a write has failed, so the disk is checked. */
  private AttemptResult withDisk(AttemptResult end) {
    return end.outOfRoomIf(end.outcome() instanceof TaskOutcome.Failed && store.isFull());
  }

  private void logOrForward(AttemptUpdate update) {
    if (update instanceof AttemptUpdate.Line(String text)) {
      log.append(text);
    } else {
      spec.listener().tell(update);
    }
  }

  private CompletableFuture<Void> store(AttemptResult end) {
    if (!spec.resumes() && log.isEmpty() && !folders.exist()) {
      var _ = log.close();
      report(end);
      return CompletableFuture.completedFuture(null);
    }
    return CompletableFuture.runAsync(() -> storeNow(end), OWN_THREAD);
  }

  private void storeNow(AttemptResult end) {
    TaskOutcome how = end.outcome();
    List<TaskFile> linked = inputs == Inputs.LINKED ? files : List.of();
    if (adoption != null) {
      adoption.endProcesses();
    }
    if (!(how instanceof TaskOutcome.Succeeded)) {
      store.release(linked, folders);
    }
    StdoutFile stdout = new StdoutFile(folder);
    // The log stays open while it may still have to take the standard output.
    CompletableFuture<Void> logged = CompletableFuture.completedFuture(null);
    CompletableFuture<Optional<TaskFile>> kept =
        stdout.sizeBytes() > 0 ? null : keepLogSoon(logged);
    List<TaskFile> outputs = new ArrayList<>();
    AttemptResult stored = end;
    boolean isOutput = false;
    try {
      if (how instanceof TaskOutcome.Succeeded) {
        interruptibly(() -> store.confirm(linked, folders, spec.listener()::progress));
        collect(outputs, end);
      } else if (how instanceof TaskOutcome.Failed(String reason) && !spec.options().erasable()) {
        // No event names the outputs of an attempt that is retried, so an erasure would miss them.
        boolean isAdded = addToOutputs(stdout, reason);
        collect(outputs, end);
        isOutput = isAdded;
      }
    } catch (RuntimeException e) {
      boolean isFull = e instanceof AttemptStore.NoRoomHere && how instanceof TaskOutcome.Succeeded;
      stored = end.with(withoutOutputs(how, e)).outOfRoomIf(isFull);
    }
    if (kept == null && !(stored.outcome() instanceof TaskOutcome.Succeeded)) {
      logged = logSoon(stdout, isOutput);
    }
    Optional<TaskFile> keptLog = (kept == null ? keepLogSoon(logged) : kept).join();
    boolean waitsForTask = adoption != null && adoption.keep(folder, logged);
    report(stored.stored(ListedFiles.entries(outputs), keptLog.map(TaskFile::entry).orElse(null)));
    if (!waitsForTask) {
      logged.join();
      AttemptStore.delete(folder);
    }
  }

  private void interruptibly(Runnable step) {
    synchronized (this) {
      mover = Thread.currentThread();
      if (cancelled) {
        mover.interrupt();
      }
    }
    try {
      step.run();
    } finally {
      synchronized (this) {
        mover = null;
      }
      Thread.interrupted();
    }
  }

  private synchronized boolean isCancelled() {
    return cancelled;
  }

  @Override
  public CompletableFuture<AttemptResult> result() {
    return result;
  }

  @Override
  public void cancel() {
    synchronized (this) {
      cancelled = true;
      if (mover != null) {
        mover.interrupt();
      }
    }
    running().ifPresent(RunningTask::cancel);
  }

  @Override
  public boolean hasStarted() {
    return running().map(RunningTask::hasStarted).orElse(false);
  }

  @Override
  public long awaitedBytes() {
    return running().map(RunningTask::awaitedBytes).orElse(0L);
  }

  @Override
  public boolean giveBack() {
    return running().map(RunningTask::giveBack).orElse(false);
  }

  private Optional<RunningTask> running() {
    return Optional.ofNullable(running);
  }

  private CompletableFuture<Void> logSoon(StdoutFile stdout, boolean isOutput) {
    return CompletableFuture.runAsync(
        () -> StdoutExcerpt.keep(stdout, isOutput, log), Thread::startVirtualThread);
  }

  private void collect(List<TaskFile> outputs, AttemptResult end) {
    if (inputs == Inputs.NAMED) {
      outputs.addAll(AttemptStore.namedIn(folders));
      return;
    }
    SortedMap<String, Path> found = AttemptStore.outputsIn(folders);
    BooleanSupplier mayMove = () -> running().map(RunningTask::hasClosedOutputs).orElse(false);
    boolean hasSucceeded = end.outcome() instanceof TaskOutcome.Succeeded;
    boolean joinsGroup =
        hasSucceeded && spec.options().sharesSandbox() && AttemptUsage.isShort(end.usage());
    Supplier<List<TaskFile>> alone =
        () -> store.collect(spec.task(), found, hasSucceeded, mayMove, spec.listener()::progress);
    interruptibly(
        () ->
            outputs.addAll(
                joinsGroup ? store.groups().store(spec, found).orElseGet(alone) : alone.get()));
  }

  /** Whether a failed program has printed something, and has not filled the disk with that. */
  private static boolean isKept(StdoutFile stdout, String reason) {
    return stdout.sizeBytes() > 0 && !FailureCode.markOf(reason).equals(Optional.of("disk-limit"));
  }

  /** Adds a standard output that lines of a log can't hold. */
  private static boolean addToOutputs(StdoutFile stdout, String reason) {
    if (!isKept(stdout, reason)) {
      return false;
    }
    try {
      stdout.mask();
      return (stdout.isLarge() || !StdoutExcerpt.isText(stdout))
          && stdout.addToOutputs().isPresent();
    } catch (IOException e) {
      throw FileStoreException.io("keep the standard output", e);
    }
  }

  private CompletableFuture<Optional<TaskFile>> keepLogSoon(CompletableFuture<Void> after) {
    if (after.isDone() && log.isEmpty() && !spec.resumes()) {
      return CompletableFuture.completedFuture(keepLog());
    }
    return after
        .handleAsync((_, _) -> keepLog(), Thread::startVirtualThread)
        .completeOnTimeout(Optional.empty(), LOG_LIMIT.toMillis(), TimeUnit.MILLISECONDS);
  }

  private TaskOutcome withoutOutputs(TaskOutcome how, RuntimeException failure) {
    return isCancelled() && !(how instanceof TaskOutcome.Failed)
        ? new TaskOutcome.Cancelled()
        : failedBy(how, failure);
  }

  /** The outcome of an attempt whose outputs can't be stored. */
  private static TaskOutcome failedBy(TaskOutcome how, RuntimeException failure) {
    if (how instanceof TaskOutcome.Failed(String reason)) {
      return new TaskOutcome.Failed(
          reason + "; its outputs are not stored: " + failure.getMessage());
    }
    String code =
        switch (failure) {
          case IllegalArgumentException _ -> "invalid-result";
          case AttemptStore.DamagedInput _ -> INPUTS_UNAVAILABLE;
          default -> OUTPUTS_NOT_STORED;
        };
    return new TaskOutcome.Failed(FailureCode.marked(code, String.valueOf(failure.getMessage())));
  }

  private Optional<TaskFile> keepLog() {
    try {
      return log.close().map(file -> store.keepLog(spec.task().value(), file));
    } catch (RuntimeException e) {
      LOG.debug("the log of {} is stored later", holder, e);
      return Optional.empty();
    }
  }

  /** The slot has died, and its runner stops next: a failure can't wait for its files. */
  void reportFailureNow() {
    running()
        .map(begun -> begun.result().getNow(null))
        .filter(end -> end.outcome() instanceof TaskOutcome.Failed)
        .ifPresent(end -> report(withDisk(end)));
  }

  /** Holds the lock to its end, so that no caller returns before the runner was told. */
  private synchronized void report(AttemptResult end) {
    if (!result.isDone()) {
      releaseClaims.run();
      result.complete(end);
    }
  }
}
