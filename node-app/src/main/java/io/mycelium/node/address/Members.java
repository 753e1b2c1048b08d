package io.mycelium.node.address;

import io.mycelium.api.NodeId;
import io.mycelium.runtime.stream.Link;
import java.io.IOException;

/** The members of the fleet, as this one sees them. */
public interface Members {
  /** This member. */
  NodeId self();

  /** Whether the node is a member, reachable or not. */
  boolean has(NodeId node);

  /** Whether the node answers heartbeats. */
  boolean isReachable(NodeId node);

  /** Opens an authenticated link, which the node gives to {@link ServicePorts#accept}. */
  Link connect(NodeId node) throws IOException;
}
