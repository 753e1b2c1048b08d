package io.mycelium.runtime.exec;

import io.mycelium.distribution.Deadline;
import io.mycelium.distribution.bundle.FieldVariables;
import io.mycelium.distribution.bundle.Image;
import io.mycelium.distribution.bundle.Program;
import io.mycelium.runtime.Adoptable;
import io.mycelium.runtime.AttemptSpec;
import io.mycelium.runtime.confinement.Confinement;
import io.mycelium.runtime.confinement.LeaseFiles;
import io.mycelium.runtime.confinement.LimitedProcess;
import io.mycelium.runtime.confinement.NodeLease;
import io.mycelium.runtime.confinement.ProcessTree;
import io.mycelium.runtime.confinement.ProcessUsage;
import io.mycelium.runtime.supervisor.AttemptRecord;
import io.mycelium.runtime.supervisor.LeaseGuard;
import io.mycelium.runtime.supervisor.ProcessId;
import io.mycelium.runtime.supervisor.Supervisor;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/** The child process of an attempt with all its descendants. */
final class AttemptProcess {
  /** How often the processes that outlast a program are looked for. */
  static final Duration LINGER_STEP = Duration.ofMillis(50);

  /** Logged if one of those outlasts the wait after a success. Has no quotes, for a shell. */
  static final String KILLED =
      "(processes that the program had left running were killed, so their output may be incomplete:"
          + " let the program wait for them, or end them)";

  /** The replacement of a replica or resident must not wait long for the old one's processes. */
  private static final Duration MAX_STANDING_LINGER = Duration.ofSeconds(1);

  /** In marks and names, since programs of an earlier JVM of the node may still run. */
  private static final long PID = ProcessHandle.current().pid();

  private static final AtomicLong NUMBERS = new AtomicLong();

  private final ProgramSlot.Parts slot;
  private final ProgramProcess process;
  private final Confinement.Held held;
  private final ProcessTree tree;
  private final Linger linger;
  private final AttemptRecord.Marks marks;
  private Optional<ProcessHandle> init = Optional.empty();
  private Optional<LeaseGuard> guard = Optional.empty();
  private boolean outlastedLease;

  /**
   * How long other processes may outlast the program, as a {@code tee} does to finish its work.
   *
   * @param forWork whether after a success the rules of {@link Leftovers} replace the limit
   */
  record Linger(Duration limit, boolean forWork) {}

  /**
   * A program's command with its environment.
   *
   * @param variables those that the node sets for the attempt
   * @param declared those of the component, and the usual ones of a process
   * @param warnings about inputs and settings that the variables lack
   */
  record Line(
      List<String> words,
      Map<String, String> variables,
      Map<String, String> declared,
      Set<String> warnings) {
    void logWarnings(AttemptSpec attempt) {
      if (!attempt.isCheck()) {
        warnings.forEach(warning -> attempt.listener().log("(" + warning + ")"));
      }
    }
  }

  AttemptProcess(
      ProgramSlot.Parts slot,
      ProgramProcess process,
      Confinement.Held held,
      Linger linger,
      AttemptRecord.Marks marks) {
    this.slot = slot;
    this.process = process;
    this.held = held;
    this.tree = ProcessTree.of(marks.mark());
    this.linger = linger;
    this.marks = marks;
  }

  /** The program that an earlier JVM has started, as it was found. */
  static AttemptProcess adopt(
      ProgramSlot.Parts slot, AttemptSpec attempt, Supervision supervision) {
    AttemptRecord.Marks marks = supervision.folder().orElseThrow().record().marks();
    return new AttemptProcess(
        slot,
        new SupervisedProcess(supervision, marks, null),
        slot.node().confinement().find(marks.group()),
        linger(slot, attempt),
        marks);
  }

  /**
   * How a process is started.
   *
   * @param input the file that is its standard input
   * @param isSupervised false if it ends with this JVM
   */
  record Launch(Line line, Path input, boolean isSupervised) {}

  /** The outermost process of a program or a sandbox, paused. */
  record Spawned(LimitedProcess limited, AttemptRecord.Marks marks) {}

  /** Starts it paused. The calling thread must live until {@link #end} has returned. */
  static AttemptProcess start(
      ProgramSlot.Parts slot,
      AttemptSpec attempt,
      ProgramFolders folders,
      Optional<Supervision> supervision)
      throws AttemptException, IOException {
    Path input =
        attempt.input().length == 0
            ? Path.of("/dev/null")
            : Files.write(attempt.folders().root().resolve("stdin"), attempt.input());
    Line line = line(slot, attempt, folders);
    line.logWarnings(attempt);
    Spawned spawned =
        spawn(slot, attempt, folders, new Launch(line, input, supervision.isPresent()));
    LimitedProcess limited = spawned.limited();
    AttemptProcess started =
        new AttemptProcess(
            slot,
            supervision.isPresent()
                ? new SupervisedProcess(supervision.get(), spawned.marks(), limited.process())
                : new ProgramProcess.Child(slot, limited),
            limited.held(),
            linger(slot, attempt),
            spawned.marks());
    if (supervision.isEmpty() && !attempt.isCheck()) {
      started.guard(attempt, limited.process().pid());
    }
    return started;
  }

  private void guard(AttemptSpec attempt, long pid) throws IOException {
    Adoptable node = attempt.adoptable();
    AttemptSpec.Adoption terms = attempt.options().adoption();
    if (node == null || terms == null) {
      return;
    }
    try {
      guard =
          LeaseGuard.start(
              new LeaseFiles(node.leases()), terms.continuation(), marks.mark(), ProcessId.of(pid));
    } catch (IOException e) {
      var _ = end();
      throw e;
    }
  }

  /** Whether its guard has killed it, so that its exit status says nothing. After {@link #end}. */
  boolean outlastedLease() {
    return outlastedLease;
  }

  /** Starts a program, or with a line without words a {@link SharedSandbox}. */
  static Spawned spawn(
      ProgramSlot.Parts slot, AttemptSpec attempt, ProgramFolders folders, Launch launch)
      throws AttemptException, IOException {
    boolean isShared = launch.line().words().isEmpty();
    String node = slot.node().owner();
    // The mark ends with a non-digit, so that no mark is a prefix of another.
    String mark =
        (isShared ? NodeLease.sharedMark(node, PID) : NodeLease.taskMark(node, PID, attempt.task()))
            + "attempt-%d;".formatted(NUMBERS.incrementAndGet());
    slot.claim().noteHolder(mark);
    // The folders of a shared sandbox move from attempt to attempt, so its supervisor works in one.
    ProcessBuilder builder =
        new ProcessBuilder()
            .directory((isShared ? folders.inputs() : folders.component()).toFile());
    Sandbox.Command command = command(slot, attempt, folders, launch.line(), builder.environment());
    builder.environment().put(ProcessTree.VARIABLE, mark);
    if (launch.isSupervised()) {
      builder
          .environment()
          .put(Supervisor.FOLDER, isShared ? ".." : attempt.folders().root().toString());
    }
    String group = newGroup(slot);
    AtomicReference<String> stdout = new AtomicReference<>("");
    LimitedProcess limited =
        LimitedProcess.paused(
            builder.command(command.words()),
            new LimitedProcess.Inherited(
                slot.node().processes().files(), launch.input(), false, command.opened()),
            pid -> {
              // The program has not begun, so it has not redirected its standard output.
              stdout.set(Leftover.target(pid, "1"));
              // Of a shared sandbox only process 1 is held, in the group of each item.
              return isShared
                  ? Confinement.none("").find(group)
                  : hold(slot, group, pid, launch.isSupervised() ? Supervisor.MAX_PROCESSES : 0);
            },
            launch.isSupervised() ? Supervisor::around : UnaryOperator.identity());
    return new Spawned(
        limited, new AttemptRecord.Marks(mark, group, Objects.requireNonNull(stdout.get()), 0));
  }

  /** A new name for the control group of an attempt. */
  static String newGroup(ProgramSlot.Parts slot) {
    return slot.node().owner() + "-attempt-" + PID + "-" + NUMBERS.incrementAndGet();
  }

  /**
   * Puts a process under an attempt's limits, with room for this many that are not the program's.
   */
  static Confinement.Held hold(ProgramSlot.Parts slot, String group, long pid, int otherPids) {
    int pids = slot.node().processes().pids();
    Confinement confinement = slot.node().confinement();
    // A sandbox ends its own processes, and a move into a control group takes milliseconds.
    Confinement used =
        slot.sandbox() == null || confinement.hasLimits() ? confinement : Confinement.none("");
    // The margin lets a measurement see the excess, and report it.
    return used.hold(
        group,
        pid,
        new Confinement.Limits(
            LimitedProcess.ceilingBytes(slot.memoryBytes()), pids + pids / 8 + otherPids));
  }

  /** The program's command line for an attempt. */
  static Line line(ProgramSlot.Parts slot, AttemptSpec attempt, ProgramFolders folders)
      throws AttemptException, IOException {
    Program.Operation operation = slot.program().operations().get(attempt.operation());
    if (operation == null) {
      throw AttemptException.notStarted(
          "there is no operation '%s'; the component has: %s"
              .formatted(
                  attempt.operation(), String.join(", ", slot.program().operations().keySet())));
    }
    Sandbox.Working sandbox = slot.sandbox();
    ProgramFolders seen = slot.seen(folders);
    Map<String, String> variables =
        AttemptCommand.variables(attempt, slot.request().node(), seen, slot.memoryBytes());
    FieldVariables input = FieldVariables.ofInput(attempt.input());
    FieldVariables settings =
        FieldVariables.ofSettings(AttemptSettings.values(slot.request().facilities(), attempt));
    // A service that has run with such an input must still start after an upgrade.
    if (!attempt.options().standing() && !attempt.isCheck()) {
      AttemptCommand.requireValues(operation, input);
    }
    variables.putAll(input.values());
    variables.putAll(settings.values());
    Set<String> warnings = new LinkedHashSet<>(input.faults().values());
    warnings.addAll(settings.faults().values());
    String path = slot.program().env().getOrDefault("PATH", slot.node().programs().path());
    Map<String, String> declared =
        new TreeMap<>(AttemptCommand.defaults(path, seen, slot.memoryBytes()));
    ImageTree root = slot.root().orElse(null);
    if (root != null) {
      variables.remove("MYCELIUM_JAVA");
      declared.put("HOME", root.user(slot.program().sandbox().user()).home());
      // As root, GNU tar would restore the owners of files, and fail.
      declared.put("TAR_OPTIONS", "--no-same-owner");
      declared.putAll(Image.env(root.path()));
    }
    declared.putAll(slot.program().env());
    if (attempt.port() != 0) {
      declared.put("PORT", Integer.toString(attempt.port()));
    }
    List<String> command = AttemptCommand.of(slot.program(), operation, attempt, variables);
    command.set(
        0,
        slot.images().isEmpty()
            ? new Executables(slot.files(), path, sandbox).resolve(command.getFirst())
            : SandboxMounts.executable(slot, attempt, command.getFirst()));
    return new Line(command, variables, declared, warnings);
  }

  /** Builds the command, and replaces the content of {@code environment} with its variables. */
  private static Sandbox.Command command(
      ProgramSlot.Parts slot,
      AttemptSpec attempt,
      ProgramFolders folders,
      Line line,
      Map<String, String> environment)
      throws AttemptException, IOException {
    Sandbox.Working sandbox = slot.sandbox();
    environment.clear();
    environment.putAll(line.variables());
    if (sandbox == null) {
      environment.putAll(line.declared());
      return new Sandbox.Command(line.words(), List.of());
    }
    boolean network = slot.program().network() || attempt.port() != 0;
    SandboxMounts mounts = SandboxMounts.of(slot, attempt, folders);
    return sandbox
        .current()
        .around(
            line.words(),
            mounts.offers().addTo(line.declared()),
            folders,
            new Sandbox.Options(
                slot.names(),
                network,
                slot.spec().scratch(),
                slot.program().runsCommands(),
                linger(slot, attempt),
                mounts));
  }

  static Linger linger(ProgramSlot.Parts slot, AttemptSpec attempt) {
    Duration grace = attempt.isCheck() ? Duration.ZERO : slot.node().programs().stopGrace();
    return attempt.options().standing()
        ? new Linger(Collections.min(List.of(grace, MAX_STANDING_LINGER)), false)
        : new Linger(grace, !attempt.isCheck());
  }

  /**
   * Waits at most this long, and returns the roots of the trees of processes that the attempt still
   * waits for: the program's, or those that are left after its success. Empty once it waits for
   * none.
   */
  Optional<List<ProcessHandle>> awaited(Duration time)
      throws AttemptException, InterruptedException {
    if (!process.awaitExit(time)) {
      return Optional.of(process.handle().stream().toList());
    }
    if (slot.sandbox() != null || !hasSucceeded() || tree.living(Optional.empty()).isEmpty()) {
      return Optional.empty();
    }
    Deadline.pauseUnlessInterrupted(time);
    Map<Long, ProcessHandle> left = tree.living(Optional.empty());
    return Optional.of(
            left.values().stream()
                .filter(
                    each ->
                        each.parent().filter(parent -> left.containsKey(parent.pid())).isEmpty())
                .toList())
        .filter(roots -> !roots.isEmpty());
  }

  /** Whether the program has succeeded, so that all processes that still run are leftovers. */
  boolean hasSucceeded() throws AttemptException, InterruptedException {
    if (!linger.forWork()) {
      return false;
    }
    if (slot.sandbox() == null) {
      return process.handle().isEmpty() && process.status() == 0;
    }
    init = init.or(() -> process.handle().flatMap(ProcessUsage::firstChild));
    return init.filter(Sandbox::awaitsOthers).isPresent();
  }

  /** Reads the current state of the leftover processes, which see these folders of outputs. */
  List<Leftover> leftovers(Map<Path, Predicate<Path>> seen) {
    // Bubblewrap and a supervisor have the attempt's mark too.
    Set<ProcessHandle> inside =
        init.stream().flatMap(ProcessHandle::descendants).collect(Collectors.toSet());
    return tree.living(init).values().stream()
        .filter(
            each ->
                (slot.sandbox() == null || inside.contains(each)) && !Sandbox.awaitsOthers(each))
        .flatMap(each -> Leftover.read(each.pid(), marks.stdout(), seen).stream())
        .toList();
  }

  /** Gives the other processes their limited time, as a sandbox has done by itself. */
  void awaitOthers(AttemptSpec attempt, BooleanSupplier isCancelled)
      throws AttemptException, InterruptedException {
    if (slot.sandbox() != null || attempt.isCheck() || hasSucceeded()) {
      return;
    }
    long steps = linger.limit().dividedBy(LINGER_STEP);
    while (!isCancelled.getAsBoolean() && !tree.living(Optional.empty()).isEmpty()) {
      if (--steps < 0) {
        if (process.status() == 0) {
          attempt.listener().log(KILLED);
        }
        return;
      }
      Deadline.pauseUnlessInterrupted(LINGER_STEP);
    }
  }

  ProgramProcess process() {
    return process;
  }

  /** The processor time of earlier items, which the sandbox's process 1 counts as its own. */
  long earlierMs() {
    return marks.earlierMs();
  }

  Confinement.Held held() {
    return held;
  }

  /** Sends SIGTERM to the program and its descendants; false if none has started yet. */
  boolean terminate() {
    Optional<ProcessHandle> root = process.handle();
    // Bubblewrap and its process 1 are spared: their end would kill the others at once.
    List<ProcessHandle> own =
        slot.sandbox() == null
            ? List.copyOf(tree.living(root).values())
            : slot.isProcessOne()
                ? root.stream().flatMap(ProcessHandle::descendants).toList()
                : root.stream()
                    .flatMap(ProcessHandle::children)
                    .flatMap(ProcessHandle::descendants)
                    .toList();
    // Parents first, so that a script does not run its next command when a child ends.
    own.stream()
        .sorted(Comparator.comparing(each -> !root.equals(Optional.of(each))))
        .forEach(ProcessHandle::destroy);
    return !own.isEmpty();
  }

  /** Kills the remaining processes, and returns the ids of the processes that outlast the limit. */
  List<Long> end() {
    // A shared sandbox closes the group itself, once its process 1 has left it.
    try (Confinement.Held _ = process instanceof SharedProcess ? null : held) {
      if (process.end()) {
        return List.of();
      }
      held.kill();
      return tree.end(process.handle(), slot.node().processes().kill()).join();
    } finally {
      outlastedLease = guard.map(LeaseGuard::end).orElse(false);
    }
  }
}
