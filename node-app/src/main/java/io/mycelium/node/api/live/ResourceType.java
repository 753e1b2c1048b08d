package io.mycelium.node.api.live;

import io.mycelium.actors.resident.ResidentPorts;
import io.mycelium.fleet.api.ResourceKind;
import io.mycelium.node.api.entity.EntityClient;
import io.mycelium.node.api.entity.Listing;
import io.mycelium.node.api.entity.Regions;
import io.mycelium.node.api.http.Route;
import io.mycelium.node.wiring.NodeContext;
import java.util.List;
import java.util.Optional;

/**
 * Binds one kind of resource that users add by name to a member: its entities, its list, its routes
 * and its section of the fleet file. {@link ResourceTypes} lists all.
 */
interface ResourceType {
  /** The kind that it binds. */
  ResourceKind kind();

  /** Starts the entities that the node's features send to before the API is assembled. */
  default void startEarly(Regions regions, ResidentPorts ports) {}

  /** Answers the routes that list and describe the kind. */
  Listing listing(NodeContext context, EntityClient asking);

  /** Starts the other entities and the waking of all, and returns the kind's own routes. */
  List<Route> start(KindPorts ports);

  /** The section of the fleet file for one request, if the file has one named as the kind. */
  default Optional<RuleSection<?, ?, ?>> section(KindPorts ports, RuleSection.Request request) {
    return Optional.empty();
  }
}
