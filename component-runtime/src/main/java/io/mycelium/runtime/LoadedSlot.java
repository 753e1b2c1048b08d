package io.mycelium.runtime;

import io.mycelium.api.Version;
import io.mycelium.runtime.memory.MemoryFigure;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** A started component in some tier. Safe for use by several threads. */
public interface LoadedSlot {
  /** How long a component may take to answer whether it defers its replacement. */
  Duration DEFER_LIMIT = Duration.ofSeconds(2);

  /** The slot's display name: component, version and generation. */
  String name();

  /** The memory that the slot holds now, as far as it is known; 0 once it unloads. */
  long memoryBytes();

  /** The parts of that memory, each with its method of measurement; none once the slot unloads. */
  List<MemoryFigure> memory();

  /** How many tasks run now. */
  int runningTasks();

  /**
   * Runs one attempt.
   *
   * @throws java.util.concurrent.RejectedExecutionException when the slot unloads, runs too many
   *     tasks already, or has used up its quota
   */
  RunningTask run(AttemptSpec spec);

  /** A description of the slot's confinement; empty if the tier implies it. */
  default Optional<String> confinement() {
    return Optional.empty();
  }

  /** Whether the component may defer its replacement. */
  default boolean mayDefer() {
    return false;
  }

  /**
   * Asks the component how long to defer its replacement by a newer version. Blocks for little more
   * than {@link #DEFER_LIMIT}.
   *
   * @return the answer, without any limit applied; zero if the component defers nothing, fails or
   *     does not answer
   */
  default Duration defer(Version next) {
    return Duration.ZERO;
  }

  /**
   * Cancels the tasks, stops the component, releases its resources and waits for the proof of the
   * unload. Returns at once; asking again gives the same answer.
   *
   * @param deadline the time from now until the slot counts as leaked
   */
  CompletableFuture<UnloadOutcome> unload(Duration deadline);

  /**
   * Completes with the reason when the slot dies; its tasks have then failed, and nothing of it is
   * left. Never completes for a slot in the node's JVM.
   */
  CompletableFuture<String> died();

  /** Whether its attempts can't change their input files, whatever they try. */
  default boolean protectsInputs() {
    return false;
  }
}
