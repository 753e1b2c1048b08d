package io.mycelium.runtime.process.host;

import io.mycelium.api.Processes;
import io.mycelium.api.Registration;
import io.mycelium.api.TaskId;
import io.mycelium.runtime.SlotPrograms;
import io.mycelium.runtime.process.protocol.FacilityPorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/** The programs of one child, which run beside its process and are kept by the node. */
final class ProgramHost implements FacilityPorts.Launcher, AutoCloseable {
  /** The most programs that the node keeps for one child. */
  private static final int MAX_PROGRAMS = 1024;

  private final SlotPrograms programs;
  private final Supplier<FacilityPorts.Child> child;
  private final AtomicLong numbers = new AtomicLong();
  private final Map<Long, SlotPrograms.Kept> known = new ConcurrentHashMap<>();
  private final Map<Long, Registration> watched = new ConcurrentHashMap<>();
  private volatile boolean closed;

  ProgramHost(SlotPrograms programs, Supplier<FacilityPorts.Child> child) {
    this.programs = programs;
    this.child = child;
  }

  @Override
  public Optional<Started> start(
      TaskId task,
      List<String> command,
      Map<String, String> environment,
      String directory,
      long memoryBytes) {
    requireRoom();
    try {
      return programs
          .tryStart(new Processes.Spec(task, command, environment, Path.of(directory), memoryBytes))
          .map(this::is);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public List<Started> adopt() {
    requireRoom();
    return programs.adopt().stream().map(this::is).toList();
  }

  @Override
  public byte[] state(long program) {
    return program(program).state();
  }

  @Override
  public void keep(long program, byte[] state) {
    program(program).keep(state);
  }

  @Override
  public void stop(long program, Duration grace) {
    try {
      program(program).stop(grace);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("the node is shutting down", e);
    }
  }

  /**
   * Without a limit, the programs of a child that never watches their exits would be kept forever.
   */
  private void requireRoom() {
    if (known.size() >= MAX_PROGRAMS) {
      throw new IllegalStateException(
          "the node has %d programs that the process does not watch, the limit is %d"
              .formatted(known.size(), MAX_PROGRAMS));
    }
  }

  private Started is(SlotPrograms.Kept kept) {
    long number = numbers.incrementAndGet();
    known.put(number, kept);
    return new Started(number, kept.task(), kept.pid());
  }

  private SlotPrograms.Kept program(long number) {
    SlotPrograms.Kept kept = known.get(number);
    if (kept == null) {
      throw new IllegalStateException("program %d has ended, or was never there".formatted(number));
    }
    return kept;
  }

  /** The child has asked with this number, so it knows the number before the exit is reported. */
  @Override
  public void watchExit(long number) {
    SlotPrograms.Kept kept = program(number);
    if (watched.putIfAbsent(number, () -> {}) != null) {
      throw new IllegalStateException("program %d is watched already".formatted(number));
    }
    Registration watching =
        kept.onExit(
            status -> {
              // Reported before the program is forgotten, so that a caller refused afterwards knows
              // why.
              child.get().exited(number, status);
              known.remove(number);
              watched.remove(number);
            });
    watched.replace(number, watching);
    if (closed) {
      watching.close();
    }
  }

  /** Leaves the running programs to the next slot. */
  @Override
  public void close() {
    closed = true;
    watched.values().forEach(Registration::close);
    programs.close();
  }
}
