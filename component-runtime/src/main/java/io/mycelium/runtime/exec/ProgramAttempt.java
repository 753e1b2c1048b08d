package io.mycelium.runtime.exec;

import io.mycelium.api.NotAvailableException.Facility;
import io.mycelium.api.TaskId;
import io.mycelium.distribution.FileTree;
import io.mycelium.distribution.FullDisk;
import io.mycelium.distribution.Lane;
import io.mycelium.runtime.AttemptResult;
import io.mycelium.runtime.AttemptSpec;
import io.mycelium.runtime.AttemptUpdate;
import io.mycelium.runtime.AttemptUsage;
import io.mycelium.runtime.FailureCode;
import io.mycelium.runtime.HiddenInput;
import io.mycelium.runtime.RunningTask;
import io.mycelium.runtime.TaskOutcome;
import io.mycelium.runtime.confinement.UsageMeter;
import io.mycelium.runtime.context.SlotDirectory;
import io.mycelium.runtime.mask.MaskFile;
import io.mycelium.runtime.mask.SecretMask;
import io.mycelium.runtime.port.SecretPort;
import io.mycelium.runtime.supervisor.SupervisedFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** One attempt of a program, from its place in the queue to its outcome. */
final class ProgramAttempt implements RunningTask, Runnable {
  /** A young process is measured often, because most that exceed a limit do so at once. */
  private static final Duration MIN_CHECK_INTERVAL = Duration.ofMillis(20);

  private static final Duration MAX_CHECK_INTERVAL = Duration.ofMillis(200);

  /** Measuring a program that ends before this age would cost about as much as running it. */
  private static final Duration UNMEASURED = Duration.ofMillis(100);

  /** A process that a signal has ended has this status plus the signal's number. */
  static final int SIGNALS = 128;

  private final ProgramSlot.Parts slot;
  private final AttemptSpec attempt;
  private final LongSupplier nanos;
  private final Optional<Supervision> supervision;

  /** Whether an earlier JVM has started the program; the node has reserved its room already. */
  private final boolean resumes;

  private final CompletableFuture<AttemptResult> result = new CompletableFuture<>();

  /** When the program is killed; null unless the attempt was cancelled. */
  private volatile @Nullable Long killAtNanos;

  private volatile @Nullable AttemptLimits limits;
  private volatile List<Long> left = List.of();
  private volatile boolean waited;
  private volatile boolean started;
  private volatile int exitStatus = -1;
  private volatile BooleanSupplier stateStaysEmpty = () -> true;
  private volatile boolean outOfRoom;
  private @Nullable AttemptUsage usage;
  private boolean hasUsedState;
  private boolean outlastedLease;
  private boolean hasSecrets;
  private SecretMask mask = SecretMask.NONE;

  ProgramAttempt(ProgramSlot.Parts slot, AttemptSpec attempt) {
    this.slot = slot;
    this.attempt = attempt;
    this.nanos = slot.node().nanos();
    this.supervision = Supervision.of(slot, attempt);
    this.resumes = attempt.resumes();
  }

  /** Queues the attempt, which runs as soon as the node has room. */
  void enqueue() {
    if (attempt.isCheck() || resumes) {
      // A check that waited behind other programs would end a healthy attempt.
      slot.threads().execute(this);
      return;
    }
    AttemptSpec.Claim claim = attempt.options().claim();
    slot.queue()
        .add(
            this,
            new ProgramQueue.Need(slot.memoryBytes(), slot.claim()),
            claim.priority(),
            new Lane(claim.submitter(), claim.job()),
            why -> {
              waited = true;
              attempt.listener().progress(0, why);
            });
  }

  @Override
  public void run() {
    started = true;
    TaskOutcome outcome = new TaskOutcome.Failed("the node could not run the program");
    try {
      if (waited) {
        attempt.listener().progress(0, "");
      }
      if (killAtNanos == null) {
        outcome = execute();
      }
    } catch (AttemptException e) {
      outcome = e.outcome();
    } catch (IOException | InterruptedException | RuntimeException e) {
      outcome = new TaskOutcome.Failed("the node could not run the program: " + FullDisk.orText(e));
    } finally {
      limits = null;
      slot.claim().release();
      if (!attempt.isCheck() && !resumes) {
        slot.queue().ended(this, slot.memoryBytes());
      }
      watchState();
      TaskOutcome end = killAtNanos == null ? outcome : new TaskOutcome.Cancelled();
      supervised().ifPresent(folder -> folder.store(end));
      result.complete(resultOf(end));
    }
  }

  private AttemptResult resultOf(TaskOutcome end) {
    HiddenInput state = hasUsedState ? HiddenInput.STATE : null;
    // Only a program in a sandbox is ever adopted.
    HiddenInput hidden = slot.sandbox() == null && !resumes ? HiddenInput.MACHINE : state;
    boolean lost = outlastedLease || supervision.filter(Supervision::isLost).isPresent();
    return new AttemptResult(
        end, FailureCode.OPERATION_FAILED, usage, hidden, outOfRoom, lost, List.of(), null);
  }

  private Optional<SupervisedFolder> supervised() {
    return supervision.flatMap(Supervision::folder);
  }

  private TaskOutcome execute() throws AttemptException, IOException, InterruptedException {
    String overQuota = slot.state().overQuota();
    if (resumes) {
      SupervisedFolder found = supervision.orElseThrow().find();
      stateStaysEmpty =
          StateWatch.staysEmptySince(slot.request().storage().data(), found.started());
      if (found.hasOutcome()) {
        return found.outcome();
      }
      hasSecrets = found.record().hasSecrets();
    } else if (overQuota != null) {
      throw new AttemptException(AttemptLimits.DISK, overQuota);
    }
    try (KeptSandboxes.Use sandbox = slot.kept().new Use(slot, attempt, supervision)) {
      sandbox.borrow();
      return executeIn(sandbox);
    }
  }

  private TaskOutcome executeIn(KeptSandboxes.Use sandbox)
      throws AttemptException, IOException, InterruptedException {
    ProgramFolders folders =
        ProgramFolders.create(
            WorkingFolder.of(slot, attempt.folders()),
            slot.request().storage().data(),
            attempt.folders());
    if (!resumes) {
      stateStaysEmpty = StateWatch.staysEmpty(folders.state());
    }
    try {
      TaskOutcome outcome = runProgram(sandbox, folders);
      // Through a socket in the state folder, another attempt could have got the sandbox's pipes.
      if (stateStaysEmpty.getAsBoolean()) {
        sandbox.giveBack(folders);
      }
      return outcome;
    } catch (AttemptException e) {
      supervised().ifPresent(SupervisedFolder::dropExitStatus);
      // The output of a stopped program is incomplete, and may be the reason why the disk is full.
      FileTree.delete(folders.outputs());
      Files.createDirectory(folders.outputs());
      if (slot.spec().scratch()) {
        FileTree.delete(folders.component());
      }
      throw e;
    } finally {
      FileTree.delete(folders.secrets());
      if (slot.root().isPresent() || slot.program().runsCommands()) {
        FileTree.delete(folders.overlay());
      }
    }
  }

  private TaskOutcome runProgram(KeptSandboxes.Use sandbox, ProgramFolders folders)
      throws AttemptException, IOException, InterruptedException {
    try (AttemptSettings _ =
        new AttemptSettings(slot.request().facilities(), attempt, folders.secrets())) {
      // Secrets come from the journal, whose outage must not fail a check.
      if (!resumes && !attempt.isCheck()) {
        writeSecrets(folders.secrets());
      }
      if (hasSecrets) {
        mask = new MaskFile(attempt.folders().root()).read();
      }
      if (resumes) {
        return supervise(AttemptProcess.adopt(slot, attempt, supervision.orElseThrow()), folders);
      }
      new WorkingFolder(slot, folders).prepare();
      if (killAtNanos != null) {
        return new TaskOutcome.Cancelled();
      }
      return supervise(sandbox.start(folders), folders);
    }
  }

  private void writeSecrets(Path folder) throws IOException {
    Object port = slot.request().facilities().ports().provided().get(Facility.SECRETS);
    if (port instanceof SecretPort secrets) {
      List<byte[]> values = new ArrayList<>();
      for (String name : secrets.names()) {
        Optional<byte[]> value = secrets.read(name);
        if (value.isPresent()) {
          hasSecrets = true;
          supervision.ifPresent(Supervision::noteSecrets);
          Files.write(folder.resolve(name), value.get());
          values.add(value.get());
        }
      }
      new MaskFile(attempt.folders().root()).write(values);
    }
  }

  /** The folders in which the program may write outputs, each with the test of their names. */
  private Map<Path, Predicate<Path>> resultFolders(ProgramFolders folders) {
    Map<Path, Predicate<Path>> all = new LinkedHashMap<>();
    all.put(folders.outputs(), _ -> true);
    if (slot.spec().scratch()) {
      all.put(folders.component(), DeclaredOutputs.matcher(slot.spec()));
    }
    return all;
  }

  private long outputBytes(ProgramFolders folders) {
    return resultFolders(folders).entrySet().stream()
        .mapToLong(each -> new SlotDirectory(each.getKey(), 0).usedBytes(each.getValue()))
        .sum();
  }

  private TaskOutcome supervise(AttemptProcess child, ProgramFolders folders)
      throws AttemptException, IOException, InterruptedException {
    StdoutFile stdout = new StdoutFile(attempt.folders().root());
    AttemptLimits measured =
        new AttemptLimits(
            slot,
            Stream.concat(
                    resultFolders(folders).keySet().stream(),
                    Stream.of(
                        folders.temporary(),
                        folders.sharedMemory(),
                        stdout.path(),
                        folders.overlay()))
                .toList(),
            () -> outOfRoom = true);
    AttemptOutput output = new AttemptOutput(attempt, mask, slot.node().programs().maxDiskBytes());
    UsageMeter meter = new UsageMeter(child.held(), child.earlierMs(), nanos);
    boolean drained;
    boolean onlyHelpers;
    boolean mayBeIncomplete;
    try {
      Map<Path, Predicate<Path>> seen = new LinkedHashMap<>();
      for (Map.Entry<Path, Predicate<Path>> each : resultFolders(slot.seen(folders)).entrySet()) {
        seen.put(
            slot.sandbox() == null ? each.getKey().toRealPath() : each.getKey(), each.getValue());
      }
      child.process().begin(output);
      LeftoverWatch leftovers =
          new LeftoverWatch(
              () -> Leftovers.of(child.leftovers(seen), stdout.sizeBytes() + outputBytes(folders)),
              slot.node().programs().stopGrace(),
              attempt.listener(),
              meter::endAt);
      onlyHelpers = awaitExit(child, output, measured, leftovers, meter);
      measured.checkQuota();
      mayBeIncomplete = onlyHelpers && leftovers.sawUnknownProcess();
      meter.endAt(nanos.getAsLong());
      child.awaitOthers(attempt, () -> killAtNanos != null);
    } finally {
      Optional<SupervisedFolder> adopted = supervised().filter(_ -> resumes);
      usage = meter.usage(adopted.map(folder -> folder.report().ran()));
      left = child.end();
      drained = child.process().drain(output, slot.node().processes().kill());
    }
    if (child.outlastedLease()) {
      outlastedLease = true;
      throw new AttemptException(
          "program-failed", "the program can't go on: its node had no lease");
    }
    output.check();
    measured.checkKernel(child.held());
    if (!drained || !left.isEmpty()) {
      throw new AttemptException(
          "program-failed",
          "a process of the program could not be ended: let it wait for the processes it starts");
    }
    child.process().requireWholeOutput(output);
    if (onlyHelpers) {
      attempt.listener().log(AttemptProcess.KILLED);
    }
    // A sandbox that was killed with its helpers does not have the program's status.
    int status = onlyHelpers ? 0 : child.process().status();
    exitStatus = status;
    Optional<TaskOutcome> invalid =
        killAtNanos == null
            ? new DeclaredOutputs(slot, folders, measured, () -> killAtNanos != null).apply()
            : Optional.empty();
    if (mayBeIncomplete) {
      KilledMarker.addTo(folders.outputs());
    }
    if (status == 0) {
      if (invalid.isEmpty() && !attempt.isCheck()) {
        invalid = VolumeWrites.failure(slot, folders);
      }
      return invalid.isPresent() ? invalid.get() : output.outcome();
    }
    if (resumes && slot.root().isEmpty() && supervised().orElseThrow().hasLostJava()) {
      throw supervision
          .orElseThrow()
          .lost("it has failed, and the Java runtime in its sandbox was deleted");
    }
    String reason = ExitFailure.reason(slot, status, output.lastLines(), measured, hasSecrets);
    return new AttemptException("program-failed", reason).outcome();
  }

  /**
   * Returns when the program and the work that it has left are done, or when its grace period is
   * over. The result tells whether it has succeeded and left idle helpers behind.
   */
  private boolean awaitExit(
      AttemptProcess child,
      AttemptOutput output,
      AttemptLimits measured,
      LeftoverWatch leftovers,
      UsageMeter meter)
      throws AttemptException, InterruptedException {
    limits = measured;
    long begun = nanos.getAsLong();
    boolean terminated = false;
    while (true) {
      Optional<List<ProcessHandle>> running =
          child.awaited(checkInterval(nanos.getAsLong() - begun));
      if (running.isEmpty()) {
        return false;
      }
      boolean isMeasured = nanos.getAsLong() - begun >= UNMEASURED.toNanos();
      Long killAt = killAtNanos;
      if (killAt != null) {
        if (nanos.getAsLong() - killAt >= 0) {
          return false;
        }
        terminated = terminated || child.terminate();
      } else if (measured.isOverQuota()) {
        // A later JVM must not take an exit after SIGTERM for a success.
        supervised().ifPresent(SupervisedFolder::dropExitStatus);
        terminated = terminated || child.terminate();
        measured.checkGrace(wasPausedWithin(MAX_CHECK_INTERVAL));
      } else if (isMeasured && child.hasSucceeded()) {
        if (wasPausedWithin(MAX_CHECK_INTERVAL)) {
          leftovers.restart();
        } else if (leftovers.onlyHelpersAreLeft(nanos.getAsLong())) {
          return true;
        }
      }
      output.check();
      if (isMeasured) {
        measured.check(running.get(), meter);
        watchState();
      }
    }
  }

  private static Duration checkInterval(long ageNanos) {
    return Duration.ofNanos(
        Math.clamp(ageNanos / 8, MIN_CHECK_INTERVAL.toNanos(), MAX_CHECK_INTERVAL.toNanos()));
  }

  /** The memory of its processes at the last check. */
  long memoryBytes() {
    AttemptLimits measured = limits;
    return measured == null ? 0 : measured.memoryBytes();
  }

  boolean hasExitedWith(int status) {
    return exitStatus == status;
  }

  /** The processes that did not end when they were killed. */
  List<Long> left() {
    return left;
  }

  @Override
  public CompletableFuture<AttemptResult> result() {
    return result;
  }

  @Override
  public boolean hasStarted() {
    return started;
  }

  @Override
  public boolean wasPausedWithin(Duration time) {
    return supervised().filter(folder -> folder.report().wasPausedWithin(time)).isPresent();
  }

  @Override
  public void cancel() {
    cancelWithin(slot.node().programs().stopGrace());
  }

  /** Cancels the attempt, with a grace period of at most this long. */
  void cancelWithin(Duration limit) {
    if (!result.isDone()) {
      supervision.ifPresent(Supervision::withdraw);
    }
    long at =
        nanos.getAsLong() + Math.min(limit.toNanos(), slot.node().programs().stopGrace().toNanos());
    synchronized (this) {
      Long earlier = killAtNanos;
      killAtNanos = earlier != null && earlier - at < 0 ? earlier : Long.valueOf(at);
    }
    var _ = giveBack();
  }

  /** The memory that the attempt holds among the node's programs, if it is of such a task. */
  long reservedBytes(Predicate<TaskId> tasks) {
    return started && !attempt.isCheck() && tasks.test(attempt.task()) ? slot.memoryBytes() : 0;
  }

  @Override
  public long awaitedBytes() {
    return waited && !started ? slot.memoryBytes() : 0;
  }

  @Override
  public boolean hasClosedOutputs() {
    return result.isDone()
        && left.isEmpty()
        && ClosedOutputs.dependOnState(slot, attempt)
        && stateStaysEmpty.getAsBoolean();
  }

  private void watchState() {
    if (!hasUsedState && !stateStaysEmpty.getAsBoolean()) {
      hasUsedState = true;
      attempt.listener().tell(new AttemptUpdate.UsedState());
    }
  }

  @Override
  public boolean giveBack() {
    return slot.queue().remove(this) && result.complete(AttemptResult.CANCELLED);
  }
}
