package io.mycelium.node.apply;

import io.mycelium.fleet.api.ListPage;
import io.mycelium.fleet.routes.FleetFile;
import io.mycelium.fleet.routes.FleetFileApi;
import io.mycelium.node.api.http.ApiRequest;
import io.mycelium.node.api.http.Route;
import io.mycelium.node.api.openapi.FileSchema;
import java.util.List;

/** Binds the routes of the fleet file. */
public final class FleetFileRoutes {
  private FleetFileRoutes() {}

  /** The routes. */
  public static List<Route> over(FleetFileControl fleet) {
    return List.of(
        Route.of(
            FleetFileApi.EXPORT_FLEET,
            request ->
                request
                    .time("at")
                    .map(at -> fleet.export(request.who(), at))
                    .orElseGet(() -> fleet.export(request.who()))),
        Route.of(FleetFileApi.GET_SCHEMA, _ -> FileSchema.of(FleetFile.class)),
        Route.of(
            FleetFileApi.DIFF_FLEET,
            (request, file) -> ListPage.of(plan(fleet, request, file).changes())),
        Route.of(
            FleetFileApi.APPLY_FLEET,
            (request, file) -> ListPage.of(plan(fleet, request, file).run())));
  }

  private static ApplyPlan plan(FleetFileControl fleet, ApiRequest request, FleetFile file) {
    return fleet.plan(file, prune(request), request.who(), request.connected());
  }

  private static boolean prune(ApiRequest request) {
    String prune = request.query("prune", "false");
    if (!prune.matches("true|false")) {
      throw new IllegalArgumentException("prune is '%s'; give true or false".formatted(prune));
    }
    return prune.equals("true");
  }
}
