package io.mycelium.consensus.part;

import io.mycelium.api.TaskContext;

/** One service of the component. It exists on every node that loads the component. */
public interface Part {
  /** Whether the operation belongs to this part. */
  boolean handles(String operation);

  /** Runs an operation, also on a node that is no member of the part's group. */
  byte[] run(TaskContext task) throws Exception;

  /**
   * Starts this node's member in the background. The resident task closes the result when it ends,
   * which may be a demotion, an update or a shutdown.
   */
  AutoCloseable serve(TaskContext resident) throws Exception;

  /** Releases what the part holds when the component unloads. */
  default void stop() throws Exception {}

  /** The refusal of an operation that no part has. */
  static IllegalArgumentException unknown(String operation) {
    return new IllegalArgumentException(
        "operation '%s' is unknown; 'mycelium describe component advanced-consensus' lists them"
            .formatted(operation));
  }
}
