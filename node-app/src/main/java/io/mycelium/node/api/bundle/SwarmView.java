package io.mycelium.node.api.bundle;

import io.mycelium.audit.views.DownloadView;
import io.mycelium.distribution.download.DownloadReport;
import io.mycelium.distribution.download.DownloadReport.SourceUse;
import io.mycelium.distribution.download.Swarm;
import io.mycelium.distribution.source.SourceKind;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.routes.SwarmFacts;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;

/** Shows a download with the share of each source. */
public final class SwarmView {
  private SwarmView() {}

  public static Resource of(Swarm swarm) {
    DownloadReport report = swarm.report();
    long elapsedMs = report.elapsed().toMillis();
    Map<String, SwarmFacts.SwarmSource> sources = new LinkedHashMap<>();
    report.sources().forEach((id, use) -> sources.put(id.value(), source(use)));
    return Resource.of(
        swarm.bundle(),
        new SwarmFacts(
            swarm.bundle(),
            swarm.state().name().toLowerCase(Locale.ROOT),
            percent(swarm.verifiedBytes(), swarm.contentBytes()),
            swarm.contentBytes(),
            bytes(report, false),
            bytes(report, true),
            report.transferredBytes() * 1000 / Math.max(1, elapsedMs),
            efficiency(report),
            elapsedMs,
            report.duplicateBytes(),
            report.resumedBytes(),
            report.reusedBytes(),
            links(report),
            sources,
            report.blamed().stream().map(DownloadReport.Blame::toString).toList()));
  }

  /** The efficiency in percent; empty if no bytes were transferred. */
  private static String efficiency(DownloadReport report) {
    return report.transferredBytes() == 0
        ? ""
        : DownloadReport.efficiencyPercent(report.boundMs(), report.elapsed().toMillis()) + " %";
  }

  private static Map<String, Long> links(DownloadReport report) {
    Map<String, Long> links = new LinkedHashMap<>();
    for (SourceKind kind : SourceKind.values()) {
      links.put(DownloadView.link(kind), 0L);
    }
    report
        .sources()
        .values()
        .forEach(use -> links.merge(DownloadView.link(use.kind()), use.verifiedBytes(), Long::sum));
    return links;
  }

  private static String percent(long part, long whole) {
    return (whole == 0 ? 100 : part * 100 / whole) + " %";
  }

  private static long bytes(DownloadReport report, boolean trusted) {
    return report.sources().values().stream()
        .filter(use -> use.kind().isPeer() != trusted)
        .mapToLong(SourceUse::verifiedBytes)
        .sum();
  }

  private static SwarmFacts.SwarmSource source(SourceUse use) {
    return new SwarmFacts.SwarmSource(
        DownloadView.link(use.kind()),
        use.verifiedBytes(),
        use.chunks(),
        use.busyMs(),
        use.trouble().isEmpty() ? null : use.trouble());
  }
}
