package io.mycelium.node.api.actors;

import io.mycelium.audit.views.DownloadView;
import io.mycelium.distribution.download.DownloadReport;
import io.mycelium.distribution.download.DownloadReport.SourceUse;
import io.mycelium.distribution.download.Swarm;
import io.mycelium.distribution.source.SourceKind;
import io.mycelium.fleet.api.Resource;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;

/** A download with what each source gave. */
final class SwarmView {
  private SwarmView() {}

  static Resource of(Swarm swarm) {
    DownloadReport report = swarm.report();
    long elapsedMs = report.elapsed().toMillis();
    Map<String, Object> facts = new LinkedHashMap<>();
    facts.put("swarm", swarm.bundle());
    facts.put("state", swarm.state().name().toLowerCase(Locale.ROOT));
    facts.put("progress", percent(swarm.verifiedBytes(), swarm.contentBytes()));
    facts.put("bytes", swarm.contentBytes());
    facts.put("from-peers", bytes(report, false));
    facts.put("from-sources", bytes(report, true));
    facts.put("bytes-per-second", report.transferredBytes() * 1000 / Math.max(1, elapsedMs));
    facts.put("efficiency", efficiency(report));
    facts.put("elapsed-ms", elapsedMs);
    facts.put("duplicate-bytes", report.duplicateBytes());
    facts.put("resumed-bytes", report.resumedBytes());
    facts.put("reused-bytes", report.reusedBytes());
    facts.put("links", links(report));
    Map<String, Object> sources = new LinkedHashMap<>();
    report.sources().forEach((id, use) -> sources.put(id.value(), source(use)));
    facts.put("sources", sources);
    facts.put("wrong", report.blamed().stream().map(DownloadReport.Blame::toString).toList());
    return new Resource(swarm.bundle(), facts);
  }

  /** Nothing where nothing had to come. */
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

  private static Map<String, Object> source(SourceUse use) {
    Map<String, Object> facts = new LinkedHashMap<>();
    facts.put("link", DownloadView.link(use.kind()));
    facts.put("bytes", use.verifiedBytes());
    facts.put("chunks", use.chunks());
    facts.put("busy-ms", use.busyMs());
    if (!use.trouble().isEmpty()) {
      facts.put("trouble", use.trouble());
    }
    return facts;
  }
}
