package io.mycelium.actors.agent.memory;

import io.mycelium.api.ComponentId;
import java.util.function.Consumer;

/**
 * The settings and ports for keeping a node's components within their memory limits.
 *
 * @param settings the limits
 * @param evict asks an instance to unload an idle slot; the instance checks again that it is idle
 * @param reading receives the memory in use periodically, on the manager's thread
 */
public record MemoryPorts(
    MemorySettings settings, Evict evict, Consumer<? super MemoryReading> reading) {
  /** Asks the instance of a component to unload one of its idle slots. */
  @FunctionalInterface
  public interface Evict {
    /** Sends the request; repeating it changes nothing. */
    void ask(ComponentId component, long generation, String reason);
  }
}
