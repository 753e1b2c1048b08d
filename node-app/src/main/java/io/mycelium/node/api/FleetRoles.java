package io.mycelium.node.api;

import io.mycelium.api.NodeId;
import io.mycelium.fleet.api.Outcome;
import io.mycelium.fleet.api.Principal;
import io.mycelium.fleet.api.Report;
import org.jspecify.annotations.Nullable;

/** Promotion and demotion. Calls block; they are made on virtual threads. */
public interface FleetRoles {
  /** The role and the readiness of every node, and the witnesses of the release log. */
  Report roles();

  /**
   * Starts a promotion, and returns the node's item of {@link #roles} without waiting for its end.
   *
   * @param replaces the sclerotium that gives up the role; null lets the supervisor choose
   */
  Outcome promote(NodeId node, @Nullable NodeId replaces, boolean dedicated, Principal who);

  /** The same for a demotion. */
  Outcome demote(NodeId node, Principal who);
}
