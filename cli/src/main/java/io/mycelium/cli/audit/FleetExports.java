package io.mycelium.cli.audit;

import io.mycelium.audit.proof.Countersignature;
import io.mycelium.cli.client.FleetOptions;
import io.mycelium.fleet.api.EventFilter;
import io.mycelium.fleet.api.ExportOrder;
import io.mycelium.fleet.routes.AuditApi;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Gets exports from a fleet, running or stopped. */
final class FleetExports {
  private FleetExports() {}

  /** Writes an export; the stream stays open. */
  static void write(FleetOptions fleet, ExportOrder order, OutputStream out) throws IOException {
    if (LocalLog.isNeeded(fleet)) {
      var _ =
          LocalLog.with(
              fleet.data(),
              (log, _) -> {
                log.export(order).writeTo(out);
                return true;
              });
    } else {
      String sizes = order.sizes().stream().map(String::valueOf).collect(Collectors.joining(","));
      var export =
          AuditApi.EXPORT_LOG
              .at()
              .query("format", order.format())
              .query("skip-archives", order.skipArchives())
              .query("from", order.from())
              .query("to", order.to())
              .query("sizes", sizes.isEmpty() ? null : sizes);
      fleet.client().download(export.target(), out);
    }
  }

  /**
   * Works on a temporary export without events, which shows the roots that witnesses have signed.
   */
  static <T> T withDigests(
      FleetOptions fleet, List<Countersignature> witnessed, Function<Path, T> work)
      throws IOException {
    Path file = Files.createTempFile("mycelium-digests", ".export");
    try {
      try (OutputStream out = Files.newOutputStream(file)) {
        write(
            fleet,
            new ExportOrder(
                ExportOrder.Format.DIGESTS,
                null,
                null,
                true,
                witnessed.stream().map(Countersignature::size).toList(),
                EventFilter.NONE),
            out);
      }
      return work.apply(file);
    } finally {
      Files.delete(file);
    }
  }
}
