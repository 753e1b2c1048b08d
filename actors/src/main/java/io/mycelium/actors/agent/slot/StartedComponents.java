package io.mycelium.actors.agent.slot;

import io.mycelium.runtime.LoadedSlot;
import io.mycelium.runtime.RuntimeLimits;
import io.mycelium.runtime.layer.LoadedComponent;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * The slots other than programs, whose components stop before their node's JVM ends. Thread-safe.
 */
public final class StartedComponents {
  /** The usual limits for a component's tasks, its service calls and its {@code stop}. */
  private static final Duration LIMIT =
      RuntimeLimits.DEFAULTS.stop().plus(RuntimeLimits.DEFAULTS.interrupted().multipliedBy(2));

  private final Set<LoadedSlot> slots = ConcurrentHashMap.newKeySet();
  private volatile boolean silenced;

  void add(LoadedSlot slot) {
    slots.add(slot);
  }

  void remove(LoadedSlot slot) {
    slots.remove(slot);
  }

  /** From now on their attempts report no outcome, so that each ends with the node. */
  public void silence() {
    silenced = true;
  }

  boolean isSilenced(LoadedSlot slot) {
    return silenced && slots.contains(slot);
  }

  /** Stops all at once, and waits for that, but not for the proofs of their unloads. */
  public void stop() {
    CompletableFuture.allOf(
            slots.stream().map(StartedComponents::stopped).toArray(CompletableFuture<?>[]::new))
        .completeOnTimeout(null, LIMIT.toMillis(), TimeUnit.MILLISECONDS)
        .join();
  }

  private static CompletableFuture<?> stopped(LoadedSlot slot) {
    CompletableFuture<?> unloaded = slot.unload(LIMIT);
    return slot instanceof LoadedComponent inThisJvm ? inThisJvm.swept() : unloaded;
  }
}
