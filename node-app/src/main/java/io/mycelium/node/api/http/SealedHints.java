package io.mycelium.node.api.http;

import io.mycelium.fleet.api.ApiError;
import io.mycelium.fleet.api.ApiException;
import io.mycelium.fleet.api.ResourceKind;
import io.mycelium.fleet.routes.ResourcesApi;
import java.util.List;
import java.util.function.BooleanSupplier;

/** Points to the audit when a request names a task or a job that sealing may have removed. */
public final class SealedHints {
  private SealedHints() {}

  /**
   * The same routes; {@code hasSealed} tells whether the fleet has sealed events, and may block.
   */
  public static List<Route> over(List<Route> routes, BooleanSupplier hasSealed) {
    return routes.stream()
        .map(
            route ->
                ResourcesApi.GET_RESOURCE.equals(route.operation())
                    ? hinting(route, hasSealed)
                    : route)
        .toList();
  }

  private static Route hinting(Route route, BooleanSupplier hasSealed) {
    return route.with(
        request -> {
          try {
            return route.handler().handle(request);
          } catch (ApiException e) {
            throw ResourceKind.named(request.path("kind"))
                .filter(kind -> kind == ResourceKind.TASKS || kind == ResourceKind.JOBS)
                .filter(_ -> e.error() == ApiError.NOT_FOUND && hasSealed.getAsBoolean())
                .map(kind -> hinted(e, kind.singular() + " " + request.path("name")))
                .orElse(e);
          }
        });
  }

  private static ApiException hinted(ApiException refusal, String work) {
    return new ApiException(
        ApiError.NOT_FOUND,
        "%s; if it ended before journal.retention, it is sealed, and only 'mycelium audit why %s' knows it"
            .formatted(refusal.getMessage(), work));
  }
}
