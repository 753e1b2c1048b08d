package io.mycelium.node.api.http;

import io.mycelium.api.ComponentId;
import io.mycelium.fleet.api.ApiError;
import io.mycelium.fleet.api.ApiException;
import io.mycelium.fleet.api.Report;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.routes.NodesApi;
import io.mycelium.node.api.CacheControl;
import io.mycelium.node.api.MemoryControl;
import java.util.List;
import java.util.Optional;

/** The routes for the disk cache and the memory of the node that is asked. */
public final class CacheRoutes {
  private CacheRoutes() {}

  /** The routes; a worker serves them through its gateway. */
  public static List<Route> over(CacheControl cache, MemoryControl memory) {
    return List.of(
        Route.of(NodesApi.GET_MEMORY, _ -> memory.slots()),
        Route.of(NodesApi.MEASURE_HEAP, request -> memory.measure(request.who()).orThrow()),
        Route.of(NodesApi.GET_CACHE, _ -> cache.list()),
        Route.of(NodesApi.PLAN_CACHE, request -> plan(cache, request)),
        Route.of(
            NodesApi.PIN_BUNDLE,
            request -> cache.pin(request.path("bundle"), true, request.who()).orThrow()),
        Route.of(
            NodesApi.UNPIN_BUNDLE,
            request -> cache.pin(request.path("bundle"), false, request.who()).orThrow()),
        Route.of(NodesApi.REMOVE_BUNDLE, request -> remove(cache, request)));
  }

  private static Report plan(CacheControl cache, ApiRequest request) {
    long need = request.number("need", 0);
    if (need < 0) {
      throw new ApiException(
          ApiError.INVALID, "query parameter need='%d' is below 0".formatted(need));
    }
    Optional<ComponentId> component =
        Optional.of(request.query("component", ""))
            .filter(name -> !name.isEmpty())
            .map(ComponentId::new);
    return cache.plan(component, need);
  }

  private static Resource remove(CacheControl cache, ApiRequest request) {
    boolean force = request.query("force", "false").equals("true");
    return cache.remove(request.path("bundle"), force, request.who()).orThrow();
  }
}
