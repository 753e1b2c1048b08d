package io.mycelium.node.attempt;

import io.mycelium.actors.agent.runner.AttemptLogs;
import io.mycelium.actors.agent.runner.SlotTasks;
import io.mycelium.actors.instance.AttemptFiles;
import io.mycelium.actors.instance.TaskFile;
import io.mycelium.distribution.file.FileStoreException;
import io.mycelium.distribution.file.FileStoreException.Reason;
import io.mycelium.runtime.Adoptable;
import io.mycelium.runtime.AttemptFolders;
import io.mycelium.runtime.AttemptUsage;
import io.mycelium.runtime.FailureCode;
import io.mycelium.runtime.HiddenInput;
import io.mycelium.runtime.TaskOutcome;
import io.mycelium.runtime.exec.StdoutFile;
import io.mycelium.runtime.health.Health;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One attempt between its runner and its slot, from the fetch of its inputs to its stored files.
 */
final class StoredAttempt implements SlotTasks.Running, SlotTasks.Listener {
  private static final Logger LOG = LoggerFactory.getLogger(StoredAttempt.class);

  static final String INPUTS_UNAVAILABLE = "inputs-unavailable";

  /** An outcome waits no longer for its log, which {@link LateLogs} then records. */
  private static final Duration LOG_LIMIT = Duration.ofSeconds(5);

  /** Inherits nothing, because the caller may be a component's thread with its class loader. */
  private static final ThreadFactory THREADS =
      Thread.ofVirtual().name("attempt-files").inheritInheritableThreadLocals(false).factory();

  private final SlotTasks.Call call;
  private final SlotTasks.Listener runner;
  private final AttemptStore store;
  private final AttemptLogs.Log log;
  private final Consumer<StoredAttempt> reported;
  private final Path folder;
  private final Runnable releaseClaims;

  private volatile SlotTasks.Running running = () -> {};
  private volatile @Nullable BatchAttempt batch;
  private volatile boolean isRun;
  private volatile List<TaskFile> linked = List.of();
  private volatile @Nullable AdoptableAttempt adoptable;
  private boolean cancelled;
  private boolean ended;

  /** The thread that moves inputs or outputs, which a cancellation interrupts. */
  private @Nullable Thread mover;

  private volatile @Nullable TaskOutcome outcome;

  StoredAttempt(
      SlotTasks.Call call,
      SlotTasks.Listener runner,
      AttemptStore store,
      AttemptLogs.Log log,
      Consumer<StoredAttempt> reported) {
    this.call = call;
    this.runner = runner;
    this.store = store;
    this.log = log;
    this.reported = reported;
    this.folder = store.folderOf(call.holder());
    this.releaseClaims = store.holdClaims(call.holder().task());
  }

  /** Lets its program outlive this JVM; to be called before its start. */
  void allow(AdoptableAttempt adoption) {
    adoptable = adoption;
  }

  @Override
  public Optional<Adoptable> adoptable() {
    return Optional.ofNullable(adoptable);
  }

  /** Starts the attempt of a run, whose steps get and store its files. Returns at once. */
  void startRun(SlotTasks slot) {
    isRun = true;
    run(slot);
  }

  /** Returns at once; {@code link} is as in {@link AttemptStore#stage}. */
  void start(SlotTasks slot, boolean link) {
    linked = link && !call.batch() ? call.files() : List.of();
    if (isCancelled()) {
      cancelled();
    } else if (call.batch()) {
      BatchAttempt items = new BatchAttempt(call.in(folder), this, store, log, link);
      batch = items;
      running = items;
      THREADS.newThread(() -> items.run(slot)).start();
    } else if (call.files().isEmpty() || call.resumes()) {
      run(slot);
    } else {
      THREADS.newThread(() -> stageAndRun(slot, link)).start();
    }
  }

  private void stageAndRun(SlotTasks slot, boolean link) {
    try {
      interruptibly(
          () -> store.stage(call.files(), new AttemptFolders(folder), link, runner::progress));
      if (isCancelled()) {
        cancelled();
      } else {
        run(slot);
      }
    } catch (RuntimeException e) {
      if (e instanceof FileStoreException full && full.reason() == Reason.NO_ROOM) {
        outOfRoom();
      }
      end(
          isCancelled()
              ? new TaskOutcome.Cancelled()
              : new TaskOutcome.Failed(
                  FailureCode.marked(INPUTS_UNAVAILABLE, String.valueOf(e.getMessage()))));
    }
  }

  private void run(SlotTasks slot) {
    SlotTasks.Running begun = slot.run(call.in(folder), this);
    synchronized (this) {
      running = begun;
    }
    if (isCancelled()) {
      begun.cancel();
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
  public void cancel() {
    SlotTasks.Running begun;
    synchronized (this) {
      cancelled = true;
      begun = running;
      if (mover != null) {
        mover.interrupt();
      }
    }
    begun.cancel();
  }

  @Override
  public long awaitedBytes() {
    return running.awaitedBytes();
  }

  @Override
  public boolean giveBack() {
    return running.giveBack();
  }

  @Override
  public void used(AttemptUsage usage) {
    runner.used(usage);
  }

  @Override
  public void had(HiddenInput hiddenInput) {
    runner.had(hiddenInput);
  }

  @Override
  public void outOfRoom() {
    runner.outOfRoom();
  }

  @Override
  public void progress(double fraction, String message) {
    runner.progress(fraction, message);
  }

  @Override
  public void status(String json) {
    runner.status(json);
  }

  @Override
  public void health(Health health) {
    runner.health(health);
  }

  @Override
  public void log(String line) {
    log.append(line);
  }

  @Override
  public void succeeded(byte[] result) {
    end(new TaskOutcome.Succeeded(result));
  }

  @Override
  public void failing(FailureCode code) {
    runner.failing(code);
  }

  @Override
  public void failed(String reason) {
    // A failure does not say reliably that a write has failed, so the disk is checked.
    if (store.isFull()) {
      outOfRoom();
    }
    end(new TaskOutcome.Failed(reason));
  }

  @Override
  public void cancelled() {
    end(new TaskOutcome.Cancelled());
  }

  private void end(TaskOutcome how) {
    outcome = how;
    if (!call.resumes() && log.isEmpty() && !new AttemptFolders(folder).exist()) {
      var _ = log.close();
      report(how, List.of(), null);
    } else {
      THREADS.newThread(() -> storeAndReport(how)).start();
    }
  }

  private void storeAndReport(TaskOutcome how) {
    AdoptableAttempt adoption = adoptable;
    if (adoption != null) {
      adoption.endProcesses();
    }
    if (!(how instanceof TaskOutcome.Succeeded)) {
      store.release(linked, new AttemptFolders(folder));
    }
    StdoutFile stdout = new StdoutFile(folder);
    // The log stays open while it may still have to take the standard output.
    CompletableFuture<Void> logged = CompletableFuture.completedFuture(null);
    CompletableFuture<Optional<TaskFile>> kept =
        stdout.sizeBytes() > 0 ? null : keepLogSoon(logged);
    List<TaskFile> outputs = new ArrayList<>();
    TaskOutcome result = how;
    boolean isOutput = false;
    try {
      if (how instanceof TaskOutcome.Succeeded) {
        interruptibly(() -> store.confirm(linked, new AttemptFolders(folder), runner::progress));
        collect(outputs, true);
      } else if (how instanceof TaskOutcome.Failed(String reason) && !call.erasable()) {
        // No event names the outputs of an attempt that is retried, so an erasure would miss them.
        boolean isAdded = addToOutputs(stdout, reason);
        collect(outputs, false);
        isOutput = isAdded;
      }
    } catch (RuntimeException e) {
      if (e instanceof AttemptStore.NoRoomHere && how instanceof TaskOutcome.Succeeded) {
        outOfRoom();
      }
      result = withoutOutputs(how, e);
    }
    if (kept == null && !(result instanceof TaskOutcome.Succeeded)) {
      logged = logSoon(stdout, isOutput);
    }
    TaskFile keptLog = (kept == null ? keepLogSoon(logged) : kept).join().orElse(null);
    boolean waitsForTask = adoption != null && adoption.keep(folder, logged);
    report(result, outputs, keptLog);
    if (!waitsForTask) {
      logged.join();
      AttemptStore.delete(folder);
    }
  }

  private CompletableFuture<Void> logSoon(StdoutFile stdout, boolean isOutput) {
    return CompletableFuture.runAsync(
        () -> StdoutExcerpt.keep(stdout, isOutput, log), Thread::startVirtualThread);
  }

  private void collect(List<TaskFile> outputs, boolean wait) {
    if (isRun) {
      outputs.addAll(AttemptStore.namedIn(new AttemptFolders(folder)));
      return;
    }
    BatchAttempt items = batch;
    SortedMap<String, Path> found =
        items == null ? AttemptStore.outputsIn(new AttemptFolders(folder)) : items.outputs();
    interruptibly(
        () ->
            outputs.addAll(
                store.collect(
                    call.holder().task(),
                    found,
                    wait,
                    running::hasClosedOutputs,
                    runner::progress)));
  }

  /** Whether a failed program has printed something, and has not filled the disk with that. */
  static boolean isKept(StdoutFile stdout, String reason) {
    return stdout.sizeBytes() > 0 && !FailureCode.markOf(reason).equals(Optional.of("disk-limit"));
  }

  /** Adds a standard output that lines of a log can't hold. */
  static boolean addToOutputs(StdoutFile stdout, String reason) {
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
  static TaskOutcome failedBy(TaskOutcome how, RuntimeException failure) {
    if (how instanceof TaskOutcome.Failed(String reason)) {
      return new TaskOutcome.Failed(
          reason + "; its outputs are not stored: " + failure.getMessage());
    }
    String code =
        switch (failure) {
          case IllegalArgumentException _ -> "invalid-result";
          case AttemptStore.DamagedInput _ -> INPUTS_UNAVAILABLE;
          default -> "outputs-not-stored";
        };
    return new TaskOutcome.Failed(FailureCode.marked(code, String.valueOf(failure.getMessage())));
  }

  private Optional<TaskFile> keepLog() {
    try {
      return log.close().map(file -> store.keepLog(call.holder().task().value(), file));
    } catch (RuntimeException e) {
      LOG.debug("the log of {} is stored later", call.holder(), e);
      return Optional.empty();
    }
  }

  /** The slot has died, and its runner stops next: a failure can't wait for its files. */
  void reportFailureNow() {
    if (outcome instanceof TaskOutcome.Failed failed) {
      report(failed, List.of(), null);
    }
  }

  /** Holds the lock to its end, so that no caller returns before the runner was told. */
  private synchronized void report(
      TaskOutcome how, List<TaskFile> outputs, @Nullable TaskFile keptLog) {
    if (ended) {
      return;
    }
    ended = true;
    releaseClaims.run();
    if (!outputs.isEmpty() || keptLog != null) {
      runner.stored(new AttemptFiles(outputs, keptLog));
    }
    switch (how) {
      case TaskOutcome.Succeeded(byte[] result) -> runner.succeeded(result);
      case TaskOutcome.Failed(String reason) -> runner.failed(reason);
      case TaskOutcome.Cancelled() -> runner.cancelled();
    }
    reported.accept(this);
  }
}
