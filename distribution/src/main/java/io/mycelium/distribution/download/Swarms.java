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

/** The downloads of a node: those that go on, the last that have ended, and what came in all. */
public final class Swarms {
  /** How many that have ended are remembered. */
  public static final int MAX_ENDED = 32;

  /**
   * What came since the node has started.
   *
   * @param bytesFrom what was verified and written, by the kind of source
   * @param bytesFromTrusted the same of each trusted source: there are few, as an operator names
   *     them
   * @param reusedBytes what did not have to come, because other bundles had it
   * @param duplicateBytes what came twice
   * @param wrongChunks chunks with another digest than the signed one
   * @param elapsedMs how long the downloads took, one after the other
   * @param boundMs how long they would have, see {@link DownloadReport#boundMs}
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

  /** Those that go on, then those that have ended, the last one first. */
  public synchronized List<Swarm> all() {
    List<Swarm> all = new ArrayList<>(running.stream().map(Transfer::swarm).toList());
    all.addAll(ended);
    return List.copyOf(all);
  }

  /** What the sources of a content have done so far, if its download goes on. */
  public synchronized Optional<DownloadReport> fetching(Digest root) {
    return running.stream()
        .map(transfer -> transfer.swarm().report())
        .filter(report -> report.root().equals(root))
        .findFirst();
  }

  /** What all of them have brought. */
  public synchronized Totals totals() {
    Totals totals = ofEnded;
    for (Transfer transfer : running) {
      totals = totals.plus(transfer.swarm().report());
    }
    return totals;
  }
}
