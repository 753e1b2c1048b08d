package io.mycelium.storage.volume;

import io.mycelium.api.NodeId;
import java.nio.file.Path;

/** The fleet's own volumes, which a node can also use as files. */
public interface NodeVolumes extends Volumes {
  /** The size of the largest volume that a node has room for. */
  long capacity(NodeId node) throws InterruptedException;

  /**
   * Marks a volume as in use until {@link #detach}, also across restarts, and returns a file with
   * its content. The same user can repeat the call.
   *
   * @param user who uses it, for people; it must differ between nodes
   */
  Path attach(String name, String user) throws InterruptedException;

  /** Ends this user's use of a volume, if there is one. */
  void detach(String name, String user) throws InterruptedException;

  /** Frees a volume if the node that has attached it has left the fleet. */
  void releaseIfAbandoned(String name);
}
