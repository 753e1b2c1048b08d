package io.mycelium.consensus.part;

import io.mycelium.api.TaskContext;
import java.io.IOException;
import java.nio.file.Path;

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

  /** The name of the part's folder in the data directory. */
  String folder();

  /**
   * Takes over a backup's copy of that folder, which may be missing, before the member starts. A
   * crash can make it run again with the files that are left.
   */
  void restore(Path backup) throws IOException;

  /** Releases what the part holds when the component unloads. */
  default void stop() throws Exception {}

  /** The refusal of an operation that no part has. */
  static IllegalArgumentException unknown(String operation) {
    return new IllegalArgumentException(
        "operation '%s' is unknown; 'mycelium describe component advanced-consensus' lists them"
            .formatted(operation));
  }
}
