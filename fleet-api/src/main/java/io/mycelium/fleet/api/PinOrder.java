package io.mycelium.fleet.api;

import io.mycelium.api.ComponentId;
import io.mycelium.api.NodeId;
import java.util.Optional;

/**
 * An order to pin a component to a version, or to remove the pin.
 *
 * @param version the version; empty to remove the pin
 * @param node the node; empty for all nodes without a pin of their own
 */
public record PinOrder(ComponentId component, String version, Optional<NodeId> node) {}
