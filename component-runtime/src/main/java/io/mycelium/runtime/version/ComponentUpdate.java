package io.mycelium.runtime.version;

import io.mycelium.api.ComponentId;
import io.mycelium.api.NodeId;
import io.mycelium.api.Version;

/**
 * An available update of a component in use, and how it is handled.
 *
 * @param node the node that uses the component
 * @param component the component in use
 * @param fromVersion the version in use
 * @param toVersion the available version
 * @param updateType how the update is handled
 * @param reason the human-readable reason
 */
public record ComponentUpdate(
    NodeId node,
    ComponentId component,
    Version fromVersion,
    Version toVersion,
    UpdateType updateType,
    String reason) {

  /** How an update is handled. */
  public enum UpdateType {
    /** The next task on that node gets the new version. */
    AUTOMATIC,
    /** The update waits for a maintenance window. */
    WAITING,
    /** The update happens only on request. */
    HELD
  }
}
