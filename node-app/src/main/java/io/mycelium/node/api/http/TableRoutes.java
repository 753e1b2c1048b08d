package io.mycelium.node.api.http;

import io.mycelium.fleet.api.ListPage;
import io.mycelium.fleet.routes.ExtensionsApi;
import io.mycelium.node.api.FleetTables;
import java.util.List;

/** The routes for the extensions of components and their tables. */
public final class TableRoutes {
  private TableRoutes() {}

  /** The routes over these tables. */
  public static List<Route> over(FleetTables tables) {
    return List.of(
        Route.of(
            ExtensionsApi.LIST_EXTENSIONS,
            request -> ListPage.of(tables.extensions(flag(request, "bundled")))),
        Route.of(
            ExtensionsApi.LIST_ROWS,
            request -> tables.rows(request.component(), request.path("table"), query(request))));
  }

  private static FleetTables.Query query(ApiRequest request) {
    return new FleetTables.Query(
        flag(request, "all"), request.query("row", ""), ListParameters.of(request));
  }

  private static boolean flag(ApiRequest request, String name) {
    String text = request.query(name, "");
    if (!text.matches("(true|false)?")) {
      throw new IllegalArgumentException("%s is '%s'; use true or false".formatted(name, text));
    }
    return text.equals("true");
  }
}
