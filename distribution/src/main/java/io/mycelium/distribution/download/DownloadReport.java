package io.mycelium.distribution.download;

import io.mycelium.distribution.Digest;
import io.mycelium.distribution.source.SourceId;
import io.mycelium.distribution.source.SourceKind;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The report of a download, for events, metrics and reputation.
 *
 * @param root the Merkle root of the content
 * @param elapsed from begin to end
 * @param sources each source's contribution, in the order in which they were offered
 * @param blamed the sources that sent bytes which the manifest does not state
 * @param duplicateBytes bytes that came twice because a slow source was hedged
 * @param resumedBytes bytes that an earlier download had left
 * @param reusedBytes bytes that other bundles in the cache had
 */
public record DownloadReport(
    Digest root,
    Duration elapsed,
    Map<SourceId, SourceUse> sources,
    List<Blame> blamed,
    long duplicateBytes,
    long resumedBytes,
    long reusedBytes) {
  /**
   * The contribution of one source.
   *
   * @param kind peer or trusted
   * @param verifiedBytes bytes that were written
   * @param chunks chunks that were written
   * @param busyMs milliseconds spent waiting for its bytes
   * @param trouble why the source was dropped; empty if it was not
   */
  public record SourceUse(
      SourceKind kind, long verifiedBytes, int chunks, long busyMs, String trouble) {}

  /**
   * Evidence that a source sent a wrong chunk.
   *
   * @param source the source that sent the bytes
   * @param chunk the index of the chunk
   * @param expected the digest in the manifest
   * @param actual the digest of the received bytes
   */
  public record Blame(SourceId source, int chunk, Digest expected, Digest actual) {
    @Override
    public String toString() {
      return "%s sent chunk %d: expected=%s, actual=%s".formatted(source, chunk, expected, actual);
    }
  }

  /** Freezes the collections. */
  public DownloadReport {
    sources = Collections.unmodifiableMap(new LinkedHashMap<>(sources));
    blamed = List.copyOf(blamed);
  }

  /**
   * The fluid bound: the milliseconds that the sources together would have needed for their bytes,
   * if each had sent without a pause at its measured rate.
   */
  public long boundMs() {
    double bytesPerMs =
        sources.values().stream()
            .mapToDouble(use -> (double) use.verifiedBytes() / Math.max(1, use.busyMs()))
            .sum();
    return bytesPerMs == 0 ? 0 : Math.round(transferredBytes() / bytesPerMs);
  }

  /** The bound as a percentage of the elapsed time, from 0 to 100. */
  public static int efficiencyPercent(long boundMs, long elapsedMs) {
    return (int) Math.min(100, boundMs * 100 / Math.max(1, elapsedMs));
  }

  /** The bytes that came from sources and were written. */
  public long transferredBytes() {
    return sources.values().stream().mapToLong(SourceUse::verifiedBytes).sum();
  }
}
