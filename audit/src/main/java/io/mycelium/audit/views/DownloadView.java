package io.mycelium.audit.views;

import io.mycelium.distribution.source.SourceKind;
import io.mycelium.fleet.routes.InstanceFacts;
import io.mycelium.runtime.lifecycle.Download;
import io.mycelium.runtime.lifecycle.SourceBytes;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Shows the download of an instance's bundle, running or finished. */
public final class DownloadView {
  private DownloadView() {}

  static InstanceFacts.Download of(Download download) {
    return new InstanceFacts.Download(
        download.doneBytes(),
        download.totalBytes(),
        download.bytesPerSecond(),
        download.giving(true),
        download.giving(false),
        download.efficiencyPercent(),
        download.duplicateBytes(),
        sources(download.sources()));
  }

  /** The sources that sent bytes, by their ids. */
  public static Map<String, InstanceFacts.SourceBytes> sources(List<SourceBytes> sources) {
    Map<String, InstanceFacts.SourceBytes> shown = new LinkedHashMap<>();
    for (SourceBytes source : sources) {
      if (source.transferredBytes() > 0) {
        shown.put(
            source.source(),
            new InstanceFacts.SourceBytes(source.transferredBytes(), link(source.kind())));
      }
    }
    return shown;
  }

  /** The display name of a kind of source. */
  public static String link(SourceKind kind) {
    return switch (kind) {
      case PEER -> "own-zone";
      case DISTANT_PEER -> "other-zone";
      case TRUSTED -> "trusted";
    };
  }
}
