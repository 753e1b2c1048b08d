package io.mycelium.actors.agent.slot;

import io.mycelium.actors.agent.runner.SlotTasks;
import io.mycelium.api.Version;
import io.mycelium.runtime.fetch.Wanted;
import io.mycelium.runtime.memory.MemoryFigure;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Loads bundles into memory. No return value or exception exposes an object of a component. */
public interface Slots {
  /**
   * Loads and starts a bundle that is on disk. Blocks; a virtual thread calls it.
   *
   * @throws SlotException when it does not load or start; the message is rendered text
   */
  Loaded load(Wanted wanted);

  /** Why this node can't load a bundle, as far as that is known before the fetch. */
  default Optional<String> refusal(Wanted wanted) {
    return Optional.empty();
  }

  /** The estimated memory of a bundle on disk, before it is loaded. */
  default Demand demand(Wanted wanted) {
    return Demand.UNKNOWN;
  }

  /**
   * The estimated memory of a load.
   *
   * @param bytes the memory that the manifest declares, or the tier's default; 0 if not known
   * @param publisher the id of the key that signed it; empty if not known
   */
  record Demand(long bytes, String publisher) {
    /** An unknown demand. */
    public static final Demand UNKNOWN = new Demand(0, "");
  }

  /** A loaded and started slot. */
  interface Loaded {
    /** Runs the slot's tasks. */
    SlotTasks tasks();

    /** The memory that counts against the limits. */
    long memoryBytes();

    /** The parts of that memory, each with its method of measurement. */
    default List<MemoryFigure> memory() {
      return List.of();
    }

    /** The memory that an unload frees: all but that of programs which outlive the slot. */
    default long ownBytes() {
      return MemoryFigure.bytesWithoutPrograms(memory(), memoryBytes());
    }

    /** The slot's isolation tier. */
    default IsolationPolicy.Choice isolation() {
      return IsolationPolicy.Choice.LAYER;
    }

    /** Whether its attempts can't change their input files, or it declares that they never do. */
    default boolean protectsInputs() {
      return false;
    }

    /** Whether the component may defer its replacement. */
    default boolean mayDefer() {
      return false;
    }

    /** Asks the component how long to defer its replacement; zero for no delay. May block. */
    default Duration defer(Version next) {
      return Duration.ZERO;
    }

    /** Completes with the reason when the slot dies; never for a slot in the node's JVM. */
    default CompletionStage<String> died() {
      return new CompletableFuture<>();
    }

    /**
     * Completes when nothing of the slot is left, also after a reported leak; may never complete.
     */
    default CompletionStage<Void> gone() {
      return new CompletableFuture<>();
    }

    /** Stops and unloads the slot; completes with the proof of the unload, or with the leak. */
    CompletionStage<Proof> unload(Duration deadline);
  }

  /**
   * The remains of a slot whose start has failed.
   *
   * @param slot is already unloading; another unload returns the result
   * @param bytes its memory until then
   */
  record Left(Loaded slot, long bytes) {}

  /** The result of an unload. */
  sealed interface Proof {
    /** Nothing of the slot is left in memory. */
    record Unloaded(long durationMs, long freedBytes, int collections) implements Proof {}

    /** The slot is still referenced; {@code path} leads from a root to it. */
    record Leaked(String path) implements Proof {}
  }
}
