package io.mycelium.runtime.program;

import io.mycelium.api.Processes;
import io.mycelium.api.Registration;
import io.mycelium.api.TaskId;
import io.mycelium.runtime.SlotPrograms;
import io.mycelium.runtime.confinement.Confinement;
import io.mycelium.runtime.confinement.ProcessTree;
import io.mycelium.runtime.confinement.ProcessUsage;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One external program: its process, the state kept for its adopter, and the slot that owns it. */
public final class Program implements SlotPrograms.Kept {
  private static final Duration CHECK_EVERY = Duration.ofMillis(200);

  private final Processes.Spec spec;
  private final Process process;
  private final ProcessTree tree;
  private final Confinement.Held held;
  private final Object releaseLock = new Object();
  private boolean released;
  private final Duration killLimit;
  private final CompletableFuture<Integer> exit;
  private final ExitListeners listeners;
  private volatile byte[] state = new byte[0];
  private volatile long residentBytes;
  private @Nullable Object holder;
  private long timesLeft;

  Program(
      Processes.Spec spec,
      Process process,
      ProcessTree tree,
      Confinement.Held held,
      Duration killLimit,
      Object holder) {
    this.spec = spec;
    this.process = process;
    this.tree = tree;
    this.held = held;
    this.killLimit = killLimit;
    this.holder = holder;
    this.exit = process.onExit().thenApply(Process::exitValue);
    this.listeners = new ExitListeners(exit);
    // The program's descendants must not outlive it, since nothing counts them any more.
    var _ = exit.thenCompose(status -> kill()).thenAccept(left -> release());
  }

  private void release() {
    synchronized (releaseLock) {
      released = true;
      held.close();
    }
  }

  /** Enforces the program's memory limit until it exits, and logs each limit that stops it. */
  void watch(int pids, Consumer<String> log) {
    Thread.ofVirtual()
        .name("watch the program " + pid())
        .inheritInheritableThreadLocals(false)
        .start(
            () ->
                killAboveItsMemory()
                    .or(() -> held.shortage().map(shortage -> text(shortage, pids)))
                    .ifPresent(
                        why ->
                            log.accept("program %d of task %s %s".formatted(pid(), task(), why))));
  }

  /** Returns when it has exited, or with the reason why it is killed. */
  private Optional<String> killAboveItsMemory() {
    try {
      while (!process.waitFor(CHECK_EVERY)) {
        long bytes = ProcessUsage.largestPrivateBytes(process.toHandle());
        if (bytes > memoryBytes()) {
          var _ = kill();
          return Optional.of(overMemory("was killed at %d bytes of memory".formatted(bytes)));
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    return Optional.empty();
  }

  private String text(Confinement.Shortage shortage, int pids) {
    return switch (shortage) {
      case MEMORY -> overMemory("had a process killed by the kernel for its memory");
      case MACHINE_MEMORY ->
          "had a process killed by the kernel: the machine or the component's programs ran out of memory";
      case PROCESSES ->
          "was refused a process or thread, the limit is %d: raise mycelium.isolation.process.max-pids"
              .formatted(pids);
    };
  }

  private String overMemory(String what) {
    return "%s, the limit is %d bytes: raise memoryBytes of its Processes.Spec"
        .formatted(what, memoryBytes());
  }

  /** Gives the program to the slot if it has no owner; false if it has one, even this slot. */
  synchronized boolean takenBy(Object slot) {
    if (holder == null) {
      holder = slot;
      return true;
    }
    return false;
  }

  /** Whether the slot owns the program. */
  synchronized boolean isHeldBy(Object slot) {
    return slot.equals(holder);
  }

  /** Measures the program's memory, which reads files of the operating system. */
  void measure() {
    residentBytes = process.isAlive() ? tree.memoryBytes(Optional.of(process.toHandle())) : 0;
  }

  /** The program's memory limit. */
  long memoryBytes() {
    return spec.memoryBytes();
  }

  /** The program's memory at the last measurement. */
  long residentBytes() {
    return residentBytes;
  }

  /**
   * Releases the program if the slot owns it, and returns the number of this release; else empty.
   */
  synchronized OptionalLong leftBy(Object slot) {
    if (!slot.equals(holder)) {
      return OptionalLong.empty();
    }
    holder = null;
    timesLeft++;
    return OptionalLong.of(timesLeft);
  }

  /** Kills the program, unless a slot has adopted it since the release with this number. */
  void killIfLeftSince(long time) {
    boolean alone;
    synchronized (this) {
      alone = holder == null && timesLeft == time;
    }
    if (alone) {
      var _ = kill();
    }
  }

  /**
   * Kills the program, its descendants and all processes with its mark. Completes with the ids of
   * the survivors once all are gone or their time is over.
   */
  CompletableFuture<List<Long>> kill() {
    synchronized (releaseLock) {
      if (!released) {
        held.kill();
      }
    }
    return tree.end(Optional.of(process.toHandle()), killLimit);
  }

  @Override
  public TaskId task() {
    return spec.task();
  }

  @Override
  public long pid() {
    return process.pid();
  }

  @Override
  public byte[] state() {
    return state.clone();
  }

  @Override
  public void keep(byte[] next) {
    state = checked(next);
  }

  /** A copy of a state that can be kept. */
  public static byte[] checked(byte[] next) {
    if (next.length > Processes.MAX_STATE_BYTES) {
      throw new IllegalArgumentException(
          "state of %d bytes, the limit is %d".formatted(next.length, Processes.MAX_STATE_BYTES));
    }
    return next.clone();
  }

  @Override
  public Registration onExit(Consumer<Integer> listener) {
    return listeners.add(listener);
  }

  @Override
  public void stop(Duration grace) throws InterruptedException {
    process.destroy();
    try {
      exit.get(Math.max(0, grace.toNanos()), TimeUnit.NANOSECONDS);
    } catch (TimeoutException goOn) {
      process.destroyForcibly();
    } catch (ExecutionException never) {
      throw new IllegalStateException(never);
    } finally {
      var _ = kill();
    }
  }
}
