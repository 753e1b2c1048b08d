package io.mycelium.distribution.download;

import io.mycelium.distribution.Digest;
import io.mycelium.distribution.source.SourceId;
import io.mycelium.distribution.source.SourceKind;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The downloads of a node: the running ones, the last ended ones, and their totals. */
public final class Swarms {
  /** The most ended downloads that are remembered. */
  public static final int MAX_ENDED = 32;

  /**
   * The totals of all downloads since the node started.
   *
   * @param bytesFrom the bytes that were verified and written, by the kind of source
   * @param bytesFromTrusted the verified bytes of each trusted source; there are few, since an
   *     operator configures them
   * @param reusedBytes the bytes that were not downloaded, because other bundles had them
   * @param duplicateBytes the bytes that were received twice
   * @param wrongChunks chunks with another digest than the signed one
   * @param elapsedMs the sum of the downloads' durations
   * @param boundMs the sum of their {@link DownloadReport#boundMs}
   */
  public record Totals(
      Map<SourceKind, Long> bytesFrom,
      Map<SourceId, Long> bytesFromTrusted,
      long reusedBytes,
      long duplicateBytes,
      long wrongChunks,
      long elapsedMs,
      long boundMs) {
    /** Copies the maps. */
    public Totals {
      bytesFrom = Map.copyOf(bytesFrom);
      bytesFromTrusted = Map.copyOf(bytesFromTrusted);
    }

    private Totals plus(DownloadReport report) {
      Map<SourceKind, Long> bytes = new EnumMap<>(SourceKind.class);
      bytes.putAll(bytesFrom);
      Map<SourceId, Long> trusted = new HashMap<>(bytesFromTrusted);
      report
          .sources()
          .forEach(
              (source, use) -> {
                bytes.merge(use.kind(), use.verifiedBytes(), Long::sum);
                if (use.kind() == SourceKind.TRUSTED) {
                  trusted.merge(source, use.verifiedBytes(), Long::sum);
                }
              });
      return new Totals(
          bytes,
          trusted,
          reusedBytes + report.reusedBytes(),
          duplicateBytes + report.duplicateBytes(),
          wrongChunks + report.blamed().size(),
          elapsedMs + report.elapsed().toMillis(),
          boundMs + report.boundMs());
    }
  }

  private final Set<Transfer> running = new LinkedHashSet<>();
  private final Deque<Swarm> ended = new ArrayDeque<>();
  private Totals ofEnded = new Totals(Map.of(), Map.of(), 0, 0, 0, 0, 0);

  synchronized void begun(Transfer transfer) {
    running.add(transfer);
  }

  synchronized void ended(Transfer transfer) {
    running.remove(transfer);
    ended.addFirst(transfer.swarm());
    ofEnded = ofEnded.plus(transfer.swarm().report());
    if (ended.size() > MAX_ENDED) {
      ended.removeLast();
    }
  }

  /** The running downloads, then the ended ones, the latest first. */
  public synchronized List<Swarm> all() {
    List<Swarm> all = new ArrayList<>(running.stream().map(Transfer::swarm).toList());
    all.addAll(ended);
    return List.copyOf(all);
  }

  /** The report so far of a content's download, if it is running. */
  public synchronized Optional<DownloadReport> fetching(Digest root) {
    return running.stream()
        .map(transfer -> transfer.swarm().report())
        .filter(report -> report.root().equals(root))
        .findFirst();
  }

  /** The totals of all downloads. */
  public synchronized Totals totals() {
    Totals totals = ofEnded;
    for (Transfer transfer : running) {
      totals = totals.plus(transfer.swarm().report());
    }
    return totals;
  }
}
