package io.mycelium.distribution.cache;

import io.mycelium.distribution.Digest;
import io.mycelium.distribution.bundle.ContentLayout;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Measures a cache's disk usage and its duplicate content. The chunk lists are reread only when the
 * bundles have changed, and outside of the cache's lock.
 */
public final class DiskUsageTracker {
  private final ComponentDiskCache cache;
  private @Nullable Measured last;

  private record Measured(Set<Digest> complete, long distinctBytes, long fileBytes) {}

  /** Measures a cache. */
  public DiskUsageTracker(ComponentDiskCache cache) {
    this.cache = cache;
  }

  /** The current disk usage. */
  public synchronized DiskUsage measure() {
    List<Holding> holdings = cache.holdings();
    Set<Digest> complete =
        holdings.stream()
            .filter(Holding::complete)
            .map(Holding::root)
            .collect(Collectors.toUnmodifiableSet());
    Measured measured = last;
    if (measured == null || !measured.complete().equals(complete)) {
      measured = read(complete);
      last = measured;
    }
    long content =
        holdings.stream().filter(Holding::complete).mapToLong(Holding::contentBytes).sum();
    // Always measured anew: the same bundles may share more or less storage than before.
    long onDisk = cache.contentBytesOf(complete);
    return new DiskUsage(
        complete.size(),
        content,
        onDisk,
        measured.fileBytes() - (content - onDisk),
        measured.distinctBytes(),
        cache.contentBytesBeside(complete),
        cache.limits().maxContentBytes());
  }

  private Measured read(Set<Digest> complete) {
    Set<Digest> seen = new HashSet<>();
    long distinct = 0;
    long files = 0;
    for (Digest root : complete) {
      Optional<CachedBundle> bundle = cache.open(root);
      if (bundle.isPresent()) {
        for (ContentLayout.Span span : bundle.get().layout().spans()) {
          distinct += seen.add(span.digest()) ? span.lengthBytes() : 0;
        }
        files += cache.fileBytes(root);
      }
    }
    return new Measured(complete, distinct, files);
  }
}
