package io.mycelium.actors.agent.fetch;

import io.mycelium.actors.instance.Download;
import io.mycelium.actors.instance.SourceBytes;
import io.mycelium.distribution.download.DownloadReport;
import io.mycelium.distribution.download.PeerFinder;
import io.mycelium.distribution.download.Progress;
import io.mycelium.distribution.source.Source;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * What is told of one download: at once from whom it comes, then now and then how far it is. Peers
 * are found while it goes on, by other threads.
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
   * What is downloaded.
   *
   * @param contentBytes what it has
   * @param report what its sources have done so far; nothing before it begins
   */
  record Subject(Wanted wanted, long contentBytes, Supplier<Optional<DownloadReport>> report) {}

  /** Nothing is told yet. */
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

  /** The same finder, which is listened to. */
  PeerFinder heard(PeerFinder finder) {
    return () -> {
      PeerFinder.Found found = finder.find();
      found.peers().forEach(peer -> peers.put(peer.id().value(), nothingYet(peer)));
      begin();
      return found;
    };
  }

  /** Tells from whom it comes, once; also of a download that somebody else has begun. */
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

  /** What each source has given. */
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
