package io.mycelium.runtime.version;

import io.mycelium.api.ComponentId;
import io.mycelium.api.NodeId;
import io.mycelium.api.Version;

/**
 * An observation that a version worked or failed together with another. It ranks choices and grants
 * nothing. Its author and signature are in a {@code VersionObservation}.
 *
 * @param component the observed component
 * @param version the version that was tried
 * @param with the component that it ran with; {@link #CORE} for the node's component API
 * @param withVersion the version of that component
 * @param passed whether it worked
 * @param node the observing node
 */
public record Evidence(
    ComponentId component,
    Version version,
    ComponentId with,
    Version withVersion,
    boolean passed,
    NodeId node) {
  /** The name under which the component API of a node stands in the matrix. */
  public static final ComponentId CORE = new ComponentId("component-api");
}
