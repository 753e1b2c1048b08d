package io.mycelium.node.bundle;

import io.mycelium.distribution.Digest;
import io.mycelium.distribution.cache.CacheLimits;
import io.mycelium.distribution.cache.CachePorts;
import io.mycelium.distribution.cache.CacheScrubber;
import io.mycelium.distribution.cache.ComponentDiskCache;
import io.mycelium.distribution.cache.ContentRelease;
import io.mycelium.distribution.cache.Copies;
import io.mycelium.distribution.cache.DiskUsageTracker;
import io.mycelium.distribution.cache.Eviction;
import io.mycelium.distribution.cache.RetentionPorts;
import io.mycelium.machine.settings.CacheSettings;
import io.mycelium.runtime.fetch.BundleUses;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A node's disk cache, with the uses of its bundles and its scrubber. */
final class NodeCache implements AutoCloseable {
  /** Keeps the scrubber's reads out of the node's start. */
  private static final Duration FIRST_SCRUB_AFTER = Duration.ofMinutes(1);

  private static final Logger LOG = LoggerFactory.getLogger(NodeCache.class);

  private final ComponentDiskCache disk;
  private final BundleUses uses = new BundleUses();
  private final DiskUsageTracker usage;
  private final CacheSettings settings;

  // Disk reads block the carrier of a virtual thread, so the scrubber has its own thread.
  private final ScheduledThreadPoolExecutor scrubbing =
      new ScheduledThreadPoolExecutor(
          1, Thread.ofPlatform().daemon().name("cache-scrubber").factory());
  private volatile Consumer<Eviction> evicted = eviction -> {};

  /**
   * Opens the cache in a folder.
   *
   * @param releases the releases that have a given content
   * @param copies the other holders of a bundle
   * @param keptTrees the images in which programs of an earlier JVM still run
   */
  NodeCache(
      Path folder,
      CacheSettings settings,
      Function<Digest, List<ContentRelease>> releases,
      Copies copies,
      Set<Path> keptTrees) {
    this.settings = settings;
    scrubbing.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
    CacheLimits limits = CacheLimits.defaults();
    this.disk =
        new ComponentDiskCache(
            folder,
            new CacheLimits(
                settings.maxBytes(),
                limits.keepFreeBytes(),
                limits.maxBundles(),
                limits.syncEveryBytes(),
                limits.maxBacklogBytes(),
                limits.syncEvery()),
            CachePorts.ofSystem(
                new RetentionPorts(
                    settings.rules(),
                    releases,
                    uses::holds,
                    copies,
                    eviction -> evicted.accept(eviction))),
            keptTrees);
    this.usage = new DiskUsageTracker(disk);
  }

  /** The bundles. */
  ComponentDiskCache disk() {
    return disk;
  }

  /** The bundles that slots use. */
  BundleUses uses() {
    return uses;
  }

  /** The use of the disk. */
  DiskUsageTracker usage() {
    return usage;
  }

  /** Sets the listener for evictions, which must not block. */
  void onEviction(Consumer<Eviction> listener) {
    evicted = listener;
  }

  /** Starts to verify all bundles periodically; {@code repair} restores a damaged one. */
  void scrub(Consumer<Digest> repair) {
    CacheScrubber scrubber = new CacheScrubber(disk, settings.scrub(), repair, System::nanoTime);
    later(scrubber, FIRST_SCRUB_AFTER);
  }

  private void later(CacheScrubber scrubber, Duration wait) {
    try {
      var _ = scrubbing.schedule(() -> step(scrubber), wait.toNanos(), TimeUnit.NANOSECONDS);
    } catch (RejectedExecutionException e) {
      scrubber.close();
    }
  }

  private void step(CacheScrubber scrubber) {
    Duration wait;
    try {
      wait = scrubber.step();
    } catch (RuntimeException e) {
      LOG.warn("the cache could not be read; retrying in {}", settings.scrub().every(), e);
      wait = settings.scrub().every();
    }
    later(scrubber, wait);
  }

  @Override
  public void close() {
    // An interrupt would close the file during a read, which would look like corruption.
    scrubbing.shutdown();
    disk.close();
  }
}
