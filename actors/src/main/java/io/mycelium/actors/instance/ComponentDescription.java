package io.mycelium.actors.instance;

import io.mycelium.actors.event.WireMessage;
import io.mycelium.api.ComponentId;
import io.mycelium.api.NodeId;
import io.mycelium.runtime.lifecycle.ComponentState;
import io.mycelium.runtime.lifecycle.Download;
import java.util.List;
import java.util.Map;

/**
 * The current status of one instance.
 *
 * @param atHome whether the entity runs on the node that it describes
 * @param waiting how many requests wait for a slot
 * @param state the instance's bundles, slots and leases
 * @param downloads the downloads that were reported since the entity started
 * @param settings the keys that the operator has set, each with its origin; no values
 */
public record ComponentDescription(
    NodeId node,
    ComponentId component,
    boolean atHome,
    int waiting,
    ComponentState state,
    List<Download> downloads,
    Map<String, String> settings)
    implements WireMessage {
  /** Copies the collections. */
  public ComponentDescription {
    downloads = List.copyOf(downloads);
    settings = Map.copyOf(settings);
  }
}
