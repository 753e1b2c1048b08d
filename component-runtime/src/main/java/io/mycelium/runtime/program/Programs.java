package io.mycelium.runtime.program;

import io.mycelium.api.ComponentId;
import io.mycelium.api.Processes;
import io.mycelium.api.TaskId;
import io.mycelium.runtime.SlotPrograms;
import io.mycelium.runtime.confinement.Confinement;
import io.mycelium.runtime.confinement.LimitedProcess;
import io.mycelium.runtime.confinement.NodeLease;
import io.mycelium.runtime.confinement.ProcessLimits;
import io.mycelium.runtime.confinement.ProcessTree;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * The external programs that the components of this JVM run. A program outlives the slot that
 * started it for as long as the next slot of the component may take to adopt it; it does not
 * outlive the node.
 *
 * <p>A program is killed when one of its processes uses more private memory than it asked for.
 * Where control groups are available, a program and its descendants get their own, beside the
 * slot's: the program must outlive the slot, and a fork bomb must not take the node down.
 */
public final class Programs implements AutoCloseable {
  /** The most words of a command, and of an environment. */
  public static final int MAX_WORDS = 1_024;

  /** The most characters of all words of a command, and of an environment. */
  public static final int MAX_CHARACTERS = 64 << 10;

  /** The smallest memory limit of a program. */
  static final long MIN_MEMORY_BYTES = 1L << 20;

  /** How long one try to start a program waits for room. */
  private static final Duration WAIT = Duration.ofMillis(500);

  /** In marks and names, since programs of an earlier JVM of the node may still continue. */
  private static final long PID = ProcessHandle.current().pid();

  /**
   * The limits that apply to every component.
   *
   * @param perComponent the most programs of one component that run
   * @param adoption how long a program waits for the next slot
   * @param kill how long it may take to be gone once killed
   * @param memoryBytes the most that the programs of one component ask for together
   * @param pids the most processes and threads of the programs of one component, where the system
   *     can enforce that
   * @param files the most files and sockets that each process has open
   */
  public record Limits(
      int perComponent, Duration adoption, Duration kill, long memoryBytes, int pids, int files) {
    /** 64 programs, a minute to be adopted, 10 s to be gone, and as much as a process may have. */
    public static final Limits DEFAULTS =
        new Limits(64, Duration.ofMinutes(1), Duration.ofSeconds(10), ProcessLimits.DEFAULTS);

    /** With the memory, the number of processes and the files of the tier {@code process}. */
    public Limits(int perComponent, Duration adoption, Duration kill, ProcessLimits process) {
      this(perComponent, adoption, kill, process.maxMemoryBytes(), process.pids(), process.files());
    }

    /** A copy with this many programs, within the limits of the tier {@code process}. */
    public Limits within(int programs, ProcessLimits process) {
      return new Limits(programs, adoption, kill, process);
    }

    /** Refuses impossible limits. */
    public Limits {
      if (perComponent < 1 || !adoption.isPositive() || !kill.isPositive()) {
        throw new IllegalArgumentException(
            "programs: per component %d, adoption %s, kill %s must all be above 0"
                .formatted(perComponent, adoption, kill));
      }
      if (memoryBytes < MIN_MEMORY_BYTES || pids < 1 || files < ProcessLimits.MIN_FILES) {
        throw new IllegalArgumentException(
            "programs: %d bytes, %d processes, %d files must be at least %d, 1 and %d"
                .formatted(memoryBytes, pids, files, MIN_MEMORY_BYTES, ProcessLimits.MIN_FILES));
      }
    }
  }

  /** Schedules an action; a port, so that tests control the time. */
  @FunctionalInterface
  public interface Later {
    /** Runs the action after this time. */
    void run(Duration after, Runnable action);
  }

  private final String owner;
  private final Limits limits;
  private final Confinement confinement;
  private final Later later;
  private final LongSupplier nanos;
  private final AtomicLong number = new AtomicLong();
  private final Map<ComponentId, Set<Program>> running = new ConcurrentHashMap<>();
  private volatile boolean closed;

  /**
   * The programs of one node.
   *
   * @param owner the prefix of the marks of its processes, by which those of an earlier JVM are
   *     ended
   * @param confinement limits programs through the operating system, where it can
   * @param nanos a monotonic clock
   */
  public Programs(
      String owner, Limits limits, Confinement confinement, Later later, LongSupplier nanos) {
    this.owner = owner;
    this.limits = limits;
    this.confinement = confinement;
    this.later = later;
    this.nanos = nanos;
  }

  /** The programs of one slot of a component. */
  public SlotPrograms of(ComponentId component) {
    return of(component, _ -> {});
  }

  /** The programs of one slot, with a log for the reason why a limit has stopped a program. */
  public SlotPrograms of(ComponentId component, Consumer<String> log) {
    return new OfSlot(component, log);
  }

  /** Ends all programs, and starts no more; completes when they are gone, or their time is over. */
  public CompletableFuture<Void> end() {
    closed = true;
    return CompletableFuture.allOf(
        running.values().stream()
            .flatMap(Set::stream)
            .map(Program::kill)
            .toArray(CompletableFuture<?>[]::new));
  }

  /** Ends all programs; returns at once. */
  @Override
  public void close() {
    var _ = end();
  }

  private Set<Program> of(ComponentId component, boolean make) {
    return make
        ? running.computeIfAbsent(component, none -> ConcurrentHashMap.newKeySet())
        : running.getOrDefault(component, Set.of());
  }

  /** Refuses a specification that no node could start. */
  public static void check(Processes.Spec spec) {
    if (spec.command().isEmpty()) {
      throw new IllegalArgumentException("a program needs a command, this one has none");
    }
    List<String> environment = new ArrayList<>();
    spec.environment().forEach((key, value) -> environment.add(key + "=" + value));
    check("command", spec.command());
    check("environment", environment);
    if (spec.memoryBytes() < MIN_MEMORY_BYTES) {
      throw new IllegalArgumentException(
          "memoryBytes=%d, the least for a program is %d"
              .formatted(spec.memoryBytes(), MIN_MEMORY_BYTES));
    }
    if (!Files.isDirectory(spec.directory())) {
      throw new IllegalArgumentException(
          "directory %s does not exist: create it before starting the program"
              .formatted(spec.directory()));
    }
  }

  private static void check(String what, List<String> words) {
    long characters = words.stream().mapToLong(String::length).sum();
    if (words.size() > MAX_WORDS || characters > MAX_CHARACTERS) {
      throw new IllegalArgumentException(
          "%s of %d words with %d characters, the limits are %d and %d"
              .formatted(what, words.size(), characters, MAX_WORDS, MAX_CHARACTERS));
    }
  }

  /** Why a program can't start beside these; empty if it can. */
  private Optional<String> lackOfRoom(ComponentId component, Set<Program> all, long memoryBytes) {
    if (all.size() >= limits.perComponent()) {
      return Optional.of(
          "%s runs %d programs, the limit is %d: stop one first, or raise mycelium.programs.max-running"
              .formatted(component, all.size(), limits.perComponent()));
    }
    long held = all.stream().mapToLong(Program::memoryBytes).sum();
    return memoryBytes <= limits.memoryBytes() - held
        ? Optional.empty()
        : Optional.of(
            ("%s requests %d bytes for a program, its running programs may use %d, and the"
                    + " total limit is %d: stop one first, or raise"
                    + " mycelium.isolation.process.max-memory")
                .formatted(component, memoryBytes, held, limits.memoryBytes()));
  }

  private Program begun(OfSlot slot, Processes.Spec spec) throws IOException {
    long next = number.incrementAndGet();
    // The mark ends with a non-digit, so that no mark is a prefix of another.
    String mark = NodeLease.taskMark(owner, PID, spec.task()) + next + ";";
    ProcessBuilder builder =
        new ProcessBuilder(spec.command())
            .directory(spec.directory().toFile())
            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
            .redirectError(ProcessBuilder.Redirect.DISCARD);
    builder.environment().clear();
    builder.environment().putAll(spec.environment());
    builder.environment().put(ProcessTree.VARIABLE, mark);
    LimitedProcess limited =
        LimitedProcess.start(
            builder,
            new LimitedProcess.Inherited(limits.files(), Path.of("/dev/null"), true, List.of()),
            pid -> hold(slot.component, next, pid, spec.memoryBytes()));
    Program program =
        new Program(
            spec, limited.process(), ProcessTree.of(mark), limited.held(), limits.kill(), slot);
    program.watch(limits.pids(), slot.log);
    return program;
  }

  private Confinement.Held hold(ComponentId component, long program, long pid, long memoryBytes) {
    return confinement
        .within(
            "%s-%s-programs".formatted(owner, component),
            new Confinement.Limits(
                LimitedProcess.ceilingBytes(limits.memoryBytes()), limits.pids()))
        .hold(
            PID + "-" + program,
            pid,
            new Confinement.Limits(LimitedProcess.ceilingBytes(memoryBytes), limits.pids()));
  }

  private final class OfSlot implements SlotPrograms {
    private final ComponentId component;
    private final Consumer<String> log;
    private final AtomicLong measureAt = new AtomicLong(nanos.getAsLong());

    /** The task of each start that waits for room. */
    private final List<TaskId> waiting = new CopyOnWriteArrayList<>();

    private volatile boolean closed;

    /** Whether the slot has asked for programs to adopt, which means that they are long-running. */
    private volatile boolean adopts;

    OfSlot(ComponentId component, Consumer<String> log) {
      this.component = component;
      this.log = log;
    }

    @Override
    public Held held() {
      List<Program> mine =
          of(component, false).stream().filter(program -> program.isHeldBy(this)).toList();
      if (mine.isEmpty()) {
        return Held.NOTHING;
      }
      long now = nanos.getAsLong();
      long due = measureAt.get();
      if (now - due >= 0 && measureAt.compareAndSet(due, now + Held.EVERY.toNanos())) {
        Thread.ofVirtual()
            .name("measure the programs of " + component)
            .inheritInheritableThreadLocals(false)
            .start(() -> mine.forEach(Program::measure));
      }
      return new Held(mine.size(), mine.stream().mapToLong(Program::residentBytes).sum());
    }

    @Override
    public Optional<Kept> tryStart(Processes.Spec spec) throws IOException {
      check(spec);
      Set<Program> all = of(component, true);
      synchronized (all) {
        if (!awaitRoom(all, spec)) {
          return Optional.empty();
        }
        Program program = begun(this, spec);
        all.add(program);
        var _ = program.onExit(status -> exited(all, program));
        if (closed || Programs.this.closed) {
          var _ = program.kill();
          requireOpen();
        }
        return Optional.of(program);
      }
    }

    private void requireOpen() {
      if (closed || Programs.this.closed) {
        throw new IllegalStateException(
            closed ? "the slot is unloaded" : "the node is shutting down");
      }
    }

    private static void exited(Set<Program> all, Program program) {
      synchronized (all) {
        all.remove(program);
        all.notifyAll();
      }
    }

    /** Waits once, and refuses where no other task can be expected to make room. */
    @SuppressWarnings("WaitNotInLoop") // The caller tries again.
    private boolean awaitRoom(Set<Program> all, Processes.Spec spec) throws InterruptedIOException {
      Optional<String> lack = lackOfRoom(component, all, spec.memoryBytes());
      if (lack.isEmpty()) {
        return true;
      }
      requireOpen();
      waiting.add(spec.task());
      try {
        if (adopts
            || spec.memoryBytes() > limits.memoryBytes()
            || all.stream().map(Program::task).allMatch(waiting::contains)) {
          throw new IllegalStateException(lack.get());
        }
        all.wait(WAIT.toMillis());
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new InterruptedIOException("interrupted while waiting: " + lack.get());
      } finally {
        waiting.remove(spec.task());
      }
      return lackOfRoom(component, all, spec.memoryBytes()).isEmpty();
    }

    @Override
    public List<Kept> adopt() {
      adopts = true;
      List<Kept> taken =
          of(component, false).stream()
              .filter(program -> program.takenBy(this))
              .<Kept>map(program -> program)
              .toList();
      if (closed) {
        close();
      }
      return taken;
    }

    @Override
    public void close() {
      closed = true;
      for (Program program : of(component, false)) {
        program
            .leftBy(this)
            .ifPresent(time -> later.run(limits.adoption(), () -> program.killIfLeftSince(time)));
      }
    }

    @Override
    public String toString() {
      return "programs of a slot of " + component;
    }
  }
}
