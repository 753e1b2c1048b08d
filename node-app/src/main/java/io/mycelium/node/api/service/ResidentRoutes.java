package io.mycelium.node.api.service;

import io.mycelium.actors.resident.ResidentName;
import io.mycelium.fleet.routes.FleetFile.ResidentEntry;
import io.mycelium.fleet.routes.TasksApi;
import io.mycelium.node.api.FleetCommands;
import io.mycelium.node.api.ResidentOrder;
import io.mycelium.node.api.http.ApiRequest;
import io.mycelium.node.api.http.Route;
import java.util.List;

/** Binds the routes that add and remove residents. */
public final class ResidentRoutes {
  private ResidentRoutes() {}

  /** The routes. */
  public static List<Route> over(FleetCommands commands) {
    return List.of(
        Route.of(
            TasksApi.ADD_RESIDENT,
            (request, body) -> {
              ResidentOrder order =
                  ResidentOrders.order(
                      body.name(), ResidentEntry.of(body), body.replace(), EntryFields.OF_IDS);
              return commands.addResident(order, request.who()).orThrow();
            }),
        Route.of(
            TasksApi.REMOVE_RESIDENT,
            request -> commands.removeResident(name(request), request.who()).orThrow()));
  }

  public static ResidentName name(ApiRequest request) {
    return new ResidentName(request.path("resident"));
  }
}
