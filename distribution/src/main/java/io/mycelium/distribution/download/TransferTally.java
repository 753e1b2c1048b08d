package io.mycelium.distribution.download;

import io.mycelium.distribution.Digest;
import io.mycelium.distribution.cache.ChunkVerdict;
import io.mycelium.distribution.cache.Partial;
import io.mycelium.distribution.download.DownloadReport.Blame;
import io.mycelium.distribution.download.DownloadReport.SourceUse;
import io.mycelium.distribution.source.Source;
import io.mycelium.distribution.source.SourceId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Counts each source's contribution to one download. */
final class TransferTally {
  private final Partial partial;
  private final long startNanos;
  private final Map<SourceId, SourceUse> uses = new LinkedHashMap<>();
  private final Map<SourceId, Long> busyNanos = new LinkedHashMap<>();
  private final List<Blame> blamed = new ArrayList<>();
  private long verifiedBytes;
  private long duplicateBytes;

  TransferTally(Partial partial, long startNanos) {
    this.partial = partial;
    this.startNanos = startNanos;
    this.verifiedBytes = partial.layout().contentBytes() - partial.missingBytes();
  }

  void offered(Source source) {
    uses.putIfAbsent(source.id(), new SourceUse(source.kind(), 0, 0, 0, ""));
  }

  long verifiedBytes() {
    return verifiedBytes;
  }

  void delivered(SourceId id, int chunk, ChunkVerdict verdict, long nanos) {
    SourceUse use = use(id);
    long busy = busyNanos.merge(id, nanos, Long::sum);
    int length = partial.layout().span(chunk).lengthBytes();
    long bytes = use.verifiedBytes();
    int chunks = use.chunks();
    switch (verdict) {
      case ChunkVerdict.Written(int reused) -> {
        bytes += length - reused;
        chunks++;
        verifiedBytes += length;
      }
      case ChunkVerdict.Duplicate() -> duplicateBytes += length;
      case ChunkVerdict.Bad(Digest expected, Digest actual) ->
          blamed.add(new Blame(id, chunk, expected, actual));
    }
    uses.put(id, new SourceUse(use.kind(), bytes, chunks, busy / 1_000_000, use.trouble()));
  }

  void letGo(SourceId id, String reason) {
    if (!reason.isEmpty()) {
      SourceUse use = use(id);
      uses.put(
          id, new SourceUse(use.kind(), use.verifiedBytes(), use.chunks(), use.busyMs(), reason));
    }
  }

  private SourceUse use(SourceId id) {
    return Objects.requireNonNull(uses.get(id));
  }

  DownloadReport report(long nowNanos) {
    return new DownloadReport(
        partial.layout().root(),
        Duration.ofNanos(nowNanos - startNanos),
        uses,
        blamed,
        duplicateBytes,
        partial.resumedBytes(),
        partial.reusedBytes());
  }
}
