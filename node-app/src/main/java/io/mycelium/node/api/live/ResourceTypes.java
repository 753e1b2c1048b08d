package io.mycelium.node.api.live;

import io.mycelium.actors.resident.ResidentPorts;
import io.mycelium.node.api.entity.Regions;
import io.mycelium.node.api.http.Route;
import java.util.List;

/** A member's list of the kinds of resource that users add by name. */
public final class ResourceTypes {
  /** One type for each kind, in the order in which a fleet file is applied. */
  static final List<ResourceType> ALL =
      List.of(new ResidentType(), new ServiceType(), new JobType(), new ScheduleType());

  private ResourceTypes() {}

  /** Starts the entities that the node's features need. */
  public static void startEarly(Regions regions, ResidentPorts ports) {
    ALL.forEach(type -> type.startEarly(regions, ports));
  }

  /** Starts the other entities and the waking of all, and returns the routes. */
  public static List<Route> start(KindPorts ports) {
    return ALL.stream().flatMap(type -> type.start(ports).stream()).toList();
  }
}
