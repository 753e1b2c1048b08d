package io.mycelium.audit.proof;

import java.nio.file.Path;
import java.util.List;

/** The nodes whose checkpoints a log is compared with. */
@FunctionalInterface
public interface Witnesses {
  /**
   * The checkpoints that the nodes have signed so far.
   *
   * @param nodes the checkpoints of each node that answered
   * @param directories the directories of the nodes that this process can read
   * @param notes names the nodes that did not answer
   */
  record Collected(List<NodeCheckpoints> nodes, List<Path> directories, List<String> notes) {}

  /** Collects the checkpoints. Blocks. */
  Collected collect();

  /** Has a running node sign the feed up to its present end. Blocks. */
  default void signNow() {}

  /** Tells a running node that a verification has failed. */
  default void doubt() {}
}
