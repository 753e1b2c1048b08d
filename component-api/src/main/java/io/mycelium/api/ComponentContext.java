package io.mycelium.api;

import io.mycelium.api.NotAvailableException.Facility;
import java.lang.foreign.Arena;
import java.util.concurrent.ExecutorService;

/**
 * The facilities that a node provides to a component, one small interface per concern. Every
 * resource obtained here belongs to the slot (one loaded version on one node), and the node closes
 * it at unload. The context is thread-safe; calls block and are interruptible.
 *
 * <p>The accessors up to {@link #log} always work. The others throw {@link NotAvailableException}
 * on a node that lacks the facility; they never return a no-op implementation. After the slot has
 * unloaded, every call throws {@link IllegalStateException}.
 *
 * <p>The node cleans up resources acquired outside the context (threads, shutdown hooks, MBeans,
 * JDK timers) where it can. Any others keep the component in memory and are reported as a leak.
 */
public interface ComponentContext {
  /** The component's own name. */
  ComponentId component();

  /** The loaded version. */
  Version version();

  /** The node that runs this slot. */
  NodeId node();

  /** The number of this slot; it increases with each load of this component on this node. */
  long generation();

  /** An executor with one virtual thread per task; interrupted and closed at unload. */
  ExecutorService executor();

  /** Timers for delayed and periodic actions. */
  Timers timers();

  /**
   * Creates an arena of off-heap memory that any thread may use. The memory counts towards the
   * component's usage, and is freed when the arena is closed, at the latest at unload.
   *
   * @param maxBytes the most that may be allocated from this arena; an allocation above it throws
   *     {@link IllegalStateException}
   */
  Arena arena(long maxBytes);

  /** A directory of this slot, empty at first and deleted at unload. */
  Directory scratch();

  /**
   * The directory of this component on this node. It survives unload and update. Two versions that
   * are loaded side by side share it until a later release of this node keeps them apart, so write
   * files under new names and move them into place.
   */
  Directory data();

  /** The node's log, under the component's name. */
  ComponentLog log();

  /** The component's own part of the fleet-wide, durable key-value store. */
  KeyValueStore keyValue();

  /** Settings that change while the component runs. */
  Configuration configuration();

  /** Passwords, tokens and keys that operators gave to this component. */
  Secrets secrets();

  /** Metrics that the node exposes at {@code /metrics}. */
  Metrics metrics();

  /** The services that this component offers to other components or calls on them. */
  Services services();

  /** Messages and byte streams to the same component on other nodes. */
  Messaging messaging();

  /** HTTP routes under the component's own prefix. */
  HttpRoutes http();

  /** The component's own events in the fleet's audit log. */
  Audit audit();

  /** Signatures and TLS credentials backed by the node's key. */
  Identity identity();

  /** The nodes of the fleet. */
  Members members();

  /** Operating system processes that the component runs outside the JVM. */
  Processes processes();

  /** The addresses of nodes, and ports for the component's own servers. */
  default Endpoints endpoints() {
    throw new NotAvailableException(Facility.ENDPOINTS, "this context does not provide it");
  }

  /** Tasks that the component submits; its manifest needs the permission {@code submit-tasks}. */
  default Tasks tasks() {
    throw new NotAvailableException(Facility.TASKS, "this context does not provide it");
  }

  /** Available updates and rollouts; the manifest needs the permission {@code manage-updates}. */
  default Updates updates() {
    throw new NotAvailableException(Facility.UPDATES, "this context does not provide it");
  }

  /** The node's Kubernetes cluster; the manifest needs the permission {@code kubernetes}. */
  default Kubernetes kubernetes() {
    throw new NotAvailableException(Facility.KUBERNETES, "this context does not provide it");
  }

  /**
   * The steps of a workflow; the manifest needs the permission {@code run-steps}. Since API 0.1.2.
   */
  default Steps steps() {
    throw new NotAvailableException(Facility.STEPS, "this context does not provide it");
  }
}
