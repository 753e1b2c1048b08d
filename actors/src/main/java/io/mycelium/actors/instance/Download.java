package io.mycelium.actors.instance;

import io.mycelium.api.Version;
import io.mycelium.distribution.download.DownloadReport;
import java.util.List;

/**
 * How far the download of a bundle is, and who gives what.
 *
 * @param version its release
 * @param doneBytes what is verified and on disk
 * @param totalBytes what it has
 * @param elapsedMs since it began
 * @param boundMs in which its sources together would have given what they gave, each at the rate
 *     that it had
 * @param duplicateBytes what came twice
 * @param sources what each gave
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

  /** One that has only begun. */
  public static Download begun(Version version, long totalBytes, List<SourceBytes> sources) {
    return new Download(version, 0, totalBytes, 0, 0, 0, sources);
  }

  /** One that has ended well. */
  static Download ended(Version version, AgentReport.BundleEvidence evidence) {
    return new Download(
        version,
        evidence.contentBytes(),
        evidence.contentBytes(),
        evidence.durationMs(),
        evidence.boundMs(),
        evidence.duplicateBytes(),
        evidence.sources());
  }

  /** What came from sources each second. */
  public long bytesPerSecond() {
    long came = sources.stream().mapToLong(SourceBytes::transferredBytes).sum();
    return came * 1000 / Math.max(1, elapsedMs);
  }

  /** How much of what its sources could give was used, in percent. */
  public int efficiencyPercent() {
    return DownloadReport.efficiencyPercent(boundMs, elapsedMs);
  }

  /** One line for people. */
  @Override
  public String toString() {
    long peers = giving(true);
    long others = giving(false);
    return ("downloading, %d of %d bytes at %d KiB/s from %d peers and %d sources, %d %%"
            + " efficiency")
        .formatted(
            doneBytes, totalBytes, bytesPerSecond() >> 10, peers, others, efficiencyPercent());
  }

  /** How many peers, or else trusted sources, gave something. */
  public long giving(boolean peers) {
    return sources.stream()
        .filter(source -> source.transferredBytes() > 0)
        .map(SourceBytes::kind)
        .filter(kind -> kind.isPeer() == peers)
        .count();
  }
}
