package io.mycelium.runtime.lifecycle;

import io.mycelium.api.Version;
import io.mycelium.distribution.download.DownloadReport;
import java.util.List;

/**
 * The progress of a bundle's download, by source.
 *
 * @param version its release
 * @param doneBytes the bytes that are verified and on disk
 * @param totalBytes the size of the bundle
 * @param elapsedMs the time since the download began
 * @param boundMs the time that all sources together would have needed for these bytes, each at its
 *     measured rate
 * @param duplicateBytes the bytes that were received twice
 * @param sources the bytes from each source
 */
public record Download(
    Version version,
    long doneBytes,
    long totalBytes,
    long elapsedMs,
    long boundMs,
    long duplicateBytes,
    List<SourceBytes> sources) {
  /** Copies the list. */
  public Download {
    sources = List.copyOf(sources);
  }

  /** A download that has just begun. */
  public static Download begun(Version version, long totalBytes, List<SourceBytes> sources) {
    return new Download(version, 0, totalBytes, 0, 0, 0, sources);
  }

  /** A download that has succeeded. */
  public static Download ended(Version version, BundleEvidence evidence) {
    return new Download(
        version,
        evidence.contentBytes(),
        evidence.contentBytes(),
        evidence.durationMs(),
        evidence.boundMs(),
        evidence.duplicateBytes(),
        evidence.sources());
  }

  /** The average rate of the bytes received from sources. */
  public long bytesPerSecond() {
    long came = sources.stream().mapToLong(SourceBytes::transferredBytes).sum();
    return came * 1000 / Math.max(1, elapsedMs);
  }

  /** The share of the sources' combined rate that was used, in percent. */
  public int efficiencyPercent() {
    return DownloadReport.efficiencyPercent(boundMs, elapsedMs);
  }

  /** A human-readable line. */
  @Override
  public String toString() {
    long peers = giving(true);
    long others = giving(false);
    return ("downloading, %d of %d bytes at %d KiB/s from %d peers and %d sources, %d %%"
            + " efficiency")
        .formatted(
            doneBytes, totalBytes, bytesPerSecond() >> 10, peers, others, efficiencyPercent());
  }

  /** How many peers, or else trusted sources, have delivered bytes. */
  public long giving(boolean peers) {
    return sources.stream()
        .filter(source -> source.transferredBytes() > 0)
        .map(SourceBytes::kind)
        .filter(kind -> kind.isPeer() == peers)
        .count();
  }
}
