package io.mycelium.audit.views;

import io.mycelium.actors.instance.Download;
import io.mycelium.actors.instance.SourceBytes;
import io.mycelium.distribution.source.SourceKind;
import java.util.LinkedHashMap;
import java.util.Map;

/** How the bundle of an instance comes, or came. */
public final class DownloadView {
  private DownloadView() {}

  static Map<String, Object> of(Download download) {
    Map<String, Object> facts = new LinkedHashMap<>();
    facts.put("done-bytes", download.doneBytes());
    facts.put("bytes", download.totalBytes());
    facts.put("bytes-per-second", download.bytesPerSecond());
    facts.put("peers", download.giving(true));
    facts.put("sources", download.giving(false));
    facts.put("efficiency", download.efficiencyPercent());
    facts.put("duplicate-bytes", download.duplicateBytes());
    Map<String, Object> from = new LinkedHashMap<>();
    download.sources().stream()
        .filter(source -> source.transferredBytes() > 0)
        .forEach(source -> from.put(source.source(), source(source)));
    facts.put("from", from);
    return facts;
  }

  public static Map<String, Object> source(SourceBytes source) {
    return Map.of("bytes", source.transferredBytes(), "link", link(source.kind()));
  }

  /** Where a source stands, as it is shown everywhere. */
  public static String link(SourceKind kind) {
    return switch (kind) {
      case PEER -> "own-zone";
      case DISTANT_PEER -> "other-zone";
      case TRUSTED -> "trusted";
    };
  }
}
