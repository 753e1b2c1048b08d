package io.mycelium.distribution.download;

import io.mycelium.distribution.cache.CacheLimits;
import io.mycelium.distribution.cache.ComponentDiskCache;
import io.mycelium.distribution.source.Source;
import io.mycelium.distribution.swarm.TransferLimits;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;

/** Downloads a sample as a node does, from one source into a new cache. */
public final class Fetched {
  private Fetched() {}

  public static DownloadReport from(Source source, SignedSample sample, Path cacheFolder) {
    try (ComponentDiskCache cache = new ComponentDiskCache(cacheFolder, CacheLimits.defaults())) {
      return new ComponentDistributionClient(
              cache, TransferLimits.defaults(), new SplittableRandom(1), System::nanoTime)
          .download(sample.manifest(), List.of(), List.of(source), Progress.NONE);
    }
  }
}
