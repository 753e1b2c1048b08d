package io.mycelium.node.api.http;

import io.mycelium.audit.proof.FleetProof;
import io.mycelium.fleet.api.ExportOrder;
import io.mycelium.fleet.routes.AuditApi;
import java.util.List;
import java.util.stream.Stream;

/** The routes that verify and export the event log, and show its checkpoints. */
final class ProofRoutes {
  private ProofRoutes() {}

  static List<Route> over(FleetProof proof) {
    return List.of(
        Route.of(AuditApi.LIST_CHECKPOINTS, _ -> proof.checkpoints(false)),
        Route.of(AuditApi.SIGN_CHECKPOINT, _ -> proof.checkpoints(true)),
        Route.responding(AuditApi.VERIFY_LOG, request -> verify(proof, request)),
        Route.responding(AuditApi.EXPORT_LOG, request -> export(proof, request)));
  }

  private static ApiResponse verify(FleetProof proof, ApiRequest request) {
    FleetProof.FileUse files =
        FleetProof.FileUse.of(
            skipsArchives(request),
            request.query("allow-missing", "false").equalsIgnoreCase("true"));
    return AuditRoutes.withProgress(request, progress -> proof.verify(files, progress));
  }

  private static ApiResponse export(FleetProof proof, ApiRequest request) {
    ExportOrder order =
        new ExportOrder(
            ExportOrder.Format.named(request.query("format", "native")),
            request.time("from").orElse(null),
            request.time("to").orElse(null),
            skipsArchives(request),
            Stream.of(request.query("sizes", "").split(","))
                .filter(size -> !size.isEmpty())
                .map(size -> RemoteRoutes.number("a size", size))
                .toList(),
            FeedRoutes.filterOf(request));
    return new ApiResponse.Download(order.format().contentType(), proof.export(order));
  }

  private static boolean skipsArchives(ApiRequest request) {
    return request.query("skip-archives", "false").equalsIgnoreCase("true");
  }
}
