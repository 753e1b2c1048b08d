package io.mycelium.runtime.process.child;

import io.mycelium.api.NotAvailableException.Facility;
import io.mycelium.api.Processes;
import io.mycelium.api.Registration;
import io.mycelium.api.TaskId;
import io.mycelium.runtime.SlotPrograms;
import io.mycelium.runtime.process.protocol.FacilityPorts;
import io.mycelium.runtime.process.protocol.FacilityPorts.Launcher.Started;
import io.mycelium.runtime.program.ExitListeners;
import io.mycelium.runtime.program.Program;
import io.mycelium.runtime.program.Programs;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/** The programs of a component as its process sees them; the node keeps and counts them. */
final class ProxyPrograms implements SlotPrograms {
  private final FacilityPorts.Launcher launcher;
  private final FacilityPorts.Launcher uninterruptible;
  private final Map<Long, Beside> running = new ConcurrentHashMap<>();

  ProxyPrograms(Calls calls) {
    this.launcher = calls.port(Facility.PROCESSES, FacilityPorts.Launcher.class);
    this.uninterruptible = calls.uninterruptible(Facility.PROCESSES, FacilityPorts.Launcher.class);
  }

  @Override
  public Optional<Kept> tryStart(Processes.Spec spec) throws IOException {
    Programs.check(spec);
    try {
      // An answer that is lost would be a program that nobody can stop.
      return uninterruptible
          .start(
              spec.task(),
              spec.command(),
              spec.environment(),
              spec.directory().toAbsolutePath().toString(),
              spec.memoryBytes())
          .map(this::watched);
    } catch (UncheckedIOException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  @Override
  public List<Kept> adopt() {
    List<Kept> taken = new ArrayList<>();
    for (Started is : uninterruptible.adopt()) {
      Beside beside = watched(is);
      beside.readState();
      taken.add(beside);
    }
    return taken;
  }

  private Beside watched(Started is) {
    Beside beside = new Beside(is);
    running.put(is.program(), beside);
    try {
      uninterruptible.watchExit(is.program());
    } catch (RuntimeException e) {
      running.remove(is.program());
      throw e;
    }
    return beside;
  }

  /** A program has ended. */
  void exited(long program, int status) {
    Beside beside = running.remove(program);
    if (beside != null) {
      beside.exit.complete(status);
    }
  }

  /** The node measures the programs. */
  @Override
  public Held held() {
    return Held.NOTHING;
  }

  /** The node passes the programs on when this process has ended. */
  @Override
  public void close() {}

  /** One program. */
  private final class Beside implements Kept {
    private final Started is;
    private final CompletableFuture<Integer> exit = new CompletableFuture<>();
    private final ExitListeners listeners = new ExitListeners(exit);
    private volatile byte[] state = new byte[0];

    Beside(Started is) {
      this.is = is;
    }

    @Override
    public TaskId task() {
      return is.task();
    }

    @Override
    public long pid() {
      return is.pid();
    }

    /** Only a program's owner changes its state, so the value last read or stored is current. */
    @Override
    public byte[] state() {
      return state.clone();
    }

    private void readState() {
      untilItsExit(() -> state = uninterruptible.state(is.program()));
    }

    @Override
    public void keep(byte[] next) {
      byte[] mine = Program.checked(next);
      untilItsExit(() -> launcher.keep(is.program(), mine));
      state = mine;
    }

    /** The node refuses calls for a program that has ended, and has reported its exit before. */
    private void untilItsExit(Runnable action) {
      if (exit.isDone()) {
        return;
      }
      try {
        action.run();
      } catch (IllegalStateException e) {
        if (!exit.isDone()) {
          throw e;
        }
      }
    }

    @Override
    public Registration onExit(Consumer<Integer> listener) {
      return listeners.add(listener);
    }

    @Override
    public void stop(Duration grace) throws InterruptedException {
      try {
        untilItsExit(() -> launcher.stop(is.program(), grace));
      } catch (IllegalStateException e) {
        if (Thread.interrupted()) {
          // As in a layer, a caller that stops waiting leaves no program behind.
          untilItsExit(() -> uninterruptible.stop(is.program(), Duration.ZERO));
          throw new InterruptedException(e.getMessage());
        }
        throw e;
      }
    }
  }
}
