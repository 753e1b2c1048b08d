package io.mycelium.runtime;

import io.mycelium.api.Processes;
import io.mycelium.api.Registration;
import io.mycelium.api.TaskId;
import io.mycelium.runtime.memory.MemoryFigure;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The external programs of one slot, which the node owns. After {@link #close} they wait for the
 * component's next slot to adopt them; those not adopted in time are ended.
 */
public interface SlotPrograms extends AutoCloseable {
  /** A program that runs, or has run. */
  interface Kept {
    /** The task that owns the program. */
    TaskId task();

    /** The program's process id. */
    long pid();

    /** The state that was last stored for the program; empty at first. */
    byte[] state();

    /** Replaces the state. */
    void keep(byte[] state);

    /** Tells the exit status once, on some thread of the core, at once if it has ended. */
    Registration onExit(Consumer<Integer> listener);

    /** Asks the program to end; after the grace period, kills it and all its descendants. */
    void stop(Duration grace) throws InterruptedException;
  }

  /**
   * The memory of a slot's programs and their descendants.
   *
   * @param count how many programs run
   * @param residentBytes their resident memory, measured up to {@link #EVERY} ago; 0 where the
   *     operating system does not report it
   */
  record Held(int count, long residentBytes) {
    /** The maximum age of the measurement, if it is asked for at this interval. */
    public static final Duration EVERY = Duration.ofSeconds(5);

    /** The value for a slot without programs. */
    public static final Held NOTHING = new Held(0, 0);

    /** This memory as a part of the slot's; empty without programs. */
    public List<MemoryFigure> figures() {
      return count == 0
          ? List.of()
          : List.of(
              new MemoryFigure(
                  MemoryFigure.Kind.PROGRAMS,
                  residentBytes,
                  "resident memory of %d programs and their child processes".formatted(count),
                  "sampled every %d s on demand; shared memory is counted for each process"
                      .formatted(EVERY.toSeconds())));
    }
  }

  /**
   * Starts a program, or waits a moment for room.
   *
   * @return empty if programs of other tasks still take the room
   * @throws IOException if the operating system refuses
   * @throws IllegalArgumentException if the specification exceeds the limits
   * @throws IllegalStateException if there is no room, and waiting would make none
   */
  Optional<Kept> tryStart(Processes.Spec spec) throws IOException;

  /** Adopts the programs that the component's earlier slots have left; returns all adopted ones. */
  List<Kept> adopt();

  /** The memory of the slot's programs; never blocks. */
  Held held();

  /** Leaves the running programs to the next slot. */
  @Override
  void close();
}
