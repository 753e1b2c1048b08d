package io.mycelium.node.api.http;

import io.mycelium.audit.proof.FleetProof;
import io.mycelium.fleet.api.ApiError;
import io.mycelium.fleet.api.ApiException;
import io.mycelium.fleet.api.AuditException;
import io.mycelium.fleet.api.ExportOrder;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The routes that verify and export the event log, and show its checkpoints. */
final class ProofRoutes {
  private static final String CHECKPOINTS = "/v1/audit/checkpoints";

  private ProofRoutes() {}

  static List<Route> over(FleetProof proof) {
    return List.of(
        route("GET", CHECKPOINTS, Access.VIEWER, _ -> ApiResponse.ok(proof.checkpoints(false))),
        route("POST", CHECKPOINTS, Access.OPERATOR, _ -> ApiResponse.ok(proof.checkpoints(true))),
        route("GET", "/v1/audit/verify", Access.VIEWER, request -> verify(proof, request)),
        route("GET", "/v1/audit/export", Access.VIEWER, request -> export(proof, request)));
  }

  private static Route route(String method, String path, Access access, Route.Handler handler) {
    return new Route(
        method,
        path,
        access,
        0,
        request -> {
          try {
            return handler.handle(request);
          } catch (AuditException e) {
            throw new ApiException(ApiError.of(e.reason()), String.valueOf(e.getMessage()));
          }
        });
  }

  private static ApiResponse verify(FleetProof proof, ApiRequest request) {
    boolean skipArchives = skipsArchives(request);
    return AuditRoutes.withProgress(request, progress -> proof.verify(skipArchives, progress));
  }

  private static ApiResponse export(FleetProof proof, ApiRequest request) {
    ExportOrder order =
        new ExportOrder(
            ExportOrder.Format.named(request.query("format", "native")),
            time(request, "from"),
            time(request, "to"),
            skipsArchives(request));
    return new ApiResponse.Download(order.format().contentType(), proof.export(order));
  }

  private static boolean skipsArchives(ApiRequest request) {
    return request.query("skip-archives", "false").equalsIgnoreCase("true");
  }

  private static @Nullable Instant time(ApiRequest request, String name) {
    return request.query(name, "").isEmpty() ? null : AuditRoutes.time(request, name);
  }
}
