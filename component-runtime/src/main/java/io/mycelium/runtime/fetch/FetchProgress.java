package io.mycelium.runtime.fetch;

import io.mycelium.distribution.download.DownloadReport;
import io.mycelium.distribution.download.PeerFinder;
import io.mycelium.distribution.download.Progress;
import io.mycelium.distribution.source.Source;
import io.mycelium.runtime.lifecycle.Download;
import io.mycelium.runtime.lifecycle.SourceBytes;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Reports the progress of one download: first its sources, then periodically the bytes received.
 * Other threads find further peers during the download.
 */
final class FetchProgress implements Progress {
  /** How often progress is passed on at most. */
  private static final Duration INTERVAL = Duration.ofMillis(200);

  private final Bundles.Progress progress;
  private final Subject subject;
  private final List<SourceBytes> trusted;
  private final LongSupplier nanos;
  private final Map<String, SourceBytes> peers = new ConcurrentSkipListMap<>();
  private boolean begun;
  private long toldNanos;

  /**
   * The bundle being downloaded.
   *
   * @param contentBytes the size of its content
   * @param report the sources' contributions so far; empty before the download begins
   */
  record Subject(Wanted wanted, long contentBytes, Supplier<Optional<DownloadReport>> report) {}

  /** Creates the reporter without sending a report. */
  FetchProgress(
      Bundles.Progress progress, Subject subject, List<Source> trusted, LongSupplier nanos) {
    this.progress = progress;
    this.subject = subject;
    this.trusted = trusted.stream().map(FetchProgress::nothingYet).toList();
    this.nanos = nanos;
  }

  private static SourceBytes nothingYet(Source source) {
    return new SourceBytes(source.id().value(), source.kind(), 0);
  }

  /** Wraps the finder, so that the peers it finds appear in the reports. */
  PeerFinder heard(PeerFinder finder) {
    return () -> {
      PeerFinder.Found found = finder.find();
      found.peers().forEach(peer -> peers.put(peer.id().value(), nothingYet(peer)));
      begin();
      return found;
    };
  }

  /** Reports the sources once, also for a download that another caller has started. */
  synchronized void begin() {
    if (!begun) {
      begun = true;
      toldNanos = nanos.getAsLong();
      progress.downloading(
          Download.begun(
              subject.wanted().version(),
              subject.contentBytes(),
              Stream.concat(peers.values().stream(), trusted.stream()).toList()));
    }
  }

  @Override
  public synchronized void verified(long verifiedBytes, long allBytes) {
    long now = nanos.getAsLong();
    if (now - toldNanos >= INTERVAL.toNanos()) {
      toldNanos = now;
      subject.report().get().ifPresent(report -> tell(verifiedBytes, report));
    }
  }

  private void tell(long verifiedBytes, DownloadReport report) {
    progress.downloading(
        new Download(
            subject.wanted().version(),
            verifiedBytes,
            subject.contentBytes(),
            report.elapsed().toMillis(),
            report.boundMs(),
            report.duplicateBytes(),
            sources(report)));
  }

  /** The bytes received from each source. */
  static List<SourceBytes> sources(DownloadReport report) {
    return report.sources().entrySet().stream()
        .map(
            source ->
                new SourceBytes(
                    source.getKey().value(),
                    source.getValue().kind(),
                    source.getValue().verifiedBytes()))
        .toList();
  }
}
