package io.mycelium.actors.instance;

import io.mycelium.runtime.lifecycle.Lease;

/** The port through which an instance notifies the tasks that hold its leases. */
@FunctionalInterface
public interface Holders {
  /** Tells the task that its lease has ended, and why; may be told twice. */
  void lost(Lease lease, String reason);

  /** Like {@link #lost}, when the incarnation under which the lease was granted has ended. */
  default void lostWithNode(Lease lease, String reason) {
    lost(lease, reason);
  }

  /**
   * Tells the task that the leased version is draining, or that the rules now choose another
   * version that is running. Only the task knows whether that version suits it; a task that ignores
   * this keeps its lease. Also sent when only the runner renews the lease, so that an ended task
   * releases it.
   */
  default void outdated(Lease lease) {}
}
