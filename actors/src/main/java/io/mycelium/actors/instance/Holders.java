package io.mycelium.actors.instance;

/** The way back to the tasks that hold leases. */
@FunctionalInterface
public interface Holders {
  /** Tells the task that its lease has ended, and why; may be told twice. */
  void lost(Lease lease, String reason);

  /** The same, when the node has ended under which the lease was granted. */
  default void lostWithNode(Lease lease, String reason) {
    lost(lease, reason);
  }

  /**
   * Tells the task that the leased version drains, or that the rules take another and one works
   * beside it. Whether that will do only the task knows; who does not listen keeps what it has.
   * Also sent when only the runner renews the lease, so that a task that has ended releases it.
   */
  default void outdated(Lease lease) {}
}
