package io.mycelium.host;

import io.mycelium.api.ComponentId;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.bundle.VerifiedManifest;
import io.mycelium.distribution.cache.CacheException;
import io.mycelium.distribution.cache.CacheLimits;
import io.mycelium.distribution.cache.CachePorts;
import io.mycelium.distribution.cache.ComponentDiskCache;
import io.mycelium.distribution.cache.Copies;
import io.mycelium.distribution.cache.Eviction;
import io.mycelium.distribution.cache.Extents;
import io.mycelium.distribution.cache.Holding;
import io.mycelium.distribution.cache.RetentionPolicy;
import io.mycelium.distribution.cache.RetentionPorts;
import io.mycelium.distribution.cache.RetentionRules;
import io.mycelium.distribution.download.ComponentDistributionClient;
import io.mycelium.distribution.download.PeerFinder;
import io.mycelium.distribution.download.TransferException;
import io.mycelium.distribution.source.Source;
import io.mycelium.distribution.swarm.TransferLimits;
import io.mycelium.host.HostException.Reason;
import io.mycelium.runtime.fetch.BundleException;
import io.mycelium.runtime.fetch.BundleUses;
import io.mycelium.runtime.fetch.Bundles;
import io.mycelium.runtime.fetch.PeerFirstBundles;
import io.mycelium.runtime.fetch.Wanted;
import io.mycelium.runtime.lifecycle.BundleEvidence;
import io.mycelium.runtime.lifecycle.CachedVersion;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The host's bundles: their downloads, their cache, and their removal. Thread-safe; calls block.
 */
final class HostDisk implements AutoCloseable {
  /** How long a broken download can be resumed. */
  private static final Duration KEEP_PARTS = Duration.ofDays(1);

  private static final Logger LOG = LoggerFactory.getLogger(ComponentHost.class);

  private final BundleUses uses = new BundleUses();
  private final ComponentDiskCache cache;
  private final Bundles bundles;
  private volatile Supplier<LogReleases> releases = () -> LogReleases.NONE;
  private volatile Consumer<Eviction> removed = _ -> {};

  /** Opens the cache, which locks the directory against other processes. */
  HostDisk(HostDirectory directory, HostSettings.Limits limits, List<Source> sources) {
    try {
      cache = new ComponentDiskCache(directory.cache(), limited(limits.diskBytes()), ports(limits));
    } catch (CacheException e) {
      throw e.reason() == CacheException.Reason.IN_USE
          ? HostDirectory.inUse(directory.path())
          : new HostException(
              Reason.DIRECTORY,
              "%s; free some space, or delete %s, whose bundles are fetched again"
                  .formatted(e.getMessage(), directory.cache()),
              e);
    }
    bundles =
        new PeerFirstBundles(
            new PeerFirstBundles.Disk(cache, uses),
            new ComponentDistributionClient(
                cache, TransferLimits.defaults(), new SplittableRandom(), System::nanoTime),
            new PeerFirstBundles.Origins(
                wanted -> releases.get().manifest(wanted),
                root -> releases.get().manifest(root),
                (_, _) -> PeerFinder.NOBODY,
                sources),
            System::nanoTime,
            InstantSource.system());
  }

  private static CacheLimits limited(long bytes) {
    CacheLimits usual = CacheLimits.defaults();
    return new CacheLimits(
        bytes,
        usual.keepFreeBytes(),
        usual.maxBundles(),
        usual.syncEveryBytes(),
        usual.maxBacklogBytes(),
        usual.syncEvery());
  }

  private CachePorts ports(HostSettings.Limits limits) {
    RetentionPolicy policy =
        new RetentionPolicy(limits.keptVersions(), Duration.ZERO, false, RetentionPolicy.UNLIMITED);
    CachePorts usual =
        CachePorts.ofSystem(
            new RetentionPorts(
                new RetentionRules(policy, Map.of(), 0),
                root -> releases.get().withContent(root),
                uses::holds,
                _ -> Optional.of(Copies.Holders.ENOUGH),
                // The cache calls this under its lock.
                eviction -> Threads.EACH.execute(() -> removed.accept(eviction))));
    // Sharing parts of files takes native calls, about which a JVM without a flag warns.
    return new CachePorts(
        usual.freeSpace(),
        _ -> Extents.ofWholeFiles(),
        usual.nanos(),
        usual.clock(),
        usual.keeping(),
        usual.behind());
  }

  /** Names the log, and the receiver of removals. */
  void serve(Supplier<LogReleases> known, Consumer<Eviction> onRemoval) {
    releases = known;
    removed = onRemoval;
  }

  /** Keeps a bundle on disk until {@link #endUse}. */
  void beginUse(Digest root) {
    uses.begin(root);
  }

  /** The bundle's retention begins when the next cleaning finds it unused. */
  void endUse(Digest root) {
    try {
      if (cache.open(root).isPresent()) {
        cache.cancelCleanup(root);
      }
    } catch (CacheException e) {
      LOG.warn("the last use of the bundle {} is not recorded: {}", root, e.getMessage());
    } finally {
      uses.end(root);
    }
  }

  /** Makes sure that the verified bundle is here; empty if it was already. */
  Optional<BundleEvidence> fetch(Wanted wanted, Bundles.Progress progress) {
    try {
      return bundles.fetch(wanted, progress);
    } catch (BundleException | CacheException e) {
      throw failure(wanted, e);
    }
  }

  /** Puts the checked files of a bundle into a folder. */
  List<Path> extract(Wanted wanted, VerifiedManifest manifest, Path folder) {
    try {
      return cache
          .open(wanted.root())
          .orElseThrow(
              () ->
                  new CacheException(CacheException.Reason.ABSENT, "its files have left the disk"))
          .extract(manifest, folder);
    } catch (CacheException e) {
      throw failure(wanted, e);
    }
  }

  private static HostException failure(Wanted wanted, RuntimeException failure) {
    String what =
        "%s %s can't be fetched: %s; "
            .formatted(wanted.component(), wanted.version(), failure.getMessage());
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof CacheException cache) {
        return new HostException(
            Reason.DISK,
            what
                + (cache.reason() == CacheException.Reason.LIMIT
                    ? "in a host, close leases or raise diskLimit"
                    : "check the disk, and ask again"),
            failure);
      }
      if (cause instanceof TransferException transfer
          && Optional.ofNullable(transfer.report())
              .filter(report -> !report.blamed().isEmpty())
              .isPresent()) {
        return new HostException(
            Reason.UNTRUSTED,
            what
                + "the source's file is not the signed one, so put the publisher's bundle there again",
            failure);
      }
    }
    return new HostException(
        Reason.SOURCE,
        what + "check that a source is up and has the bundle, and ask again",
        failure);
  }

  Set<ComponentId> components() {
    return bundles.components();
  }

  List<CachedVersion> versions(ComponentId component) {
    return bundles.holdings(component);
  }

  /** Deletes the unused bundles whose retention is over, and old parts of downloads. */
  void clean() {
    Instant stale = InstantSource.system().instant().minus(KEEP_PARTS);
    for (Holding holding : cache.holdings()) {
      Digest root = holding.root();
      if (!uses.holds(root)
          && (holding.complete()
              ? bundles.retention(root).isZero() && bundles.kept(root).isEmpty()
              : holding.lastUsed().isBefore(stale))) {
        var _ = cache.evict(root, "unused, and its retention is over");
      }
    }
  }

  @Override
  public void close() {
    cache.close();
  }
}
