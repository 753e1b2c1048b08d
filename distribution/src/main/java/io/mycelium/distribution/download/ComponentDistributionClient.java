package io.mycelium.distribution.download;

import io.mycelium.distribution.Digest;
import io.mycelium.distribution.bundle.ContentLayout;
import io.mycelium.distribution.bundle.VerifiedManifest;
import io.mycelium.distribution.cache.CacheException;
import io.mycelium.distribution.cache.ComponentDiskCache;
import io.mycelium.distribution.cache.Partial;
import io.mycelium.distribution.delta.OlderIndex;
import io.mycelium.distribution.download.TransferException.Reason;
import io.mycelium.distribution.source.Source;
import io.mycelium.distribution.swarm.TransferLimits;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;

/**
 * Downloads bundles into the cache: from peers first, and from trusted sources for chunks that no
 * peer has. Each chunk is verified before it is written. Thread-safe; meant for virtual threads.
 */
public final class ComponentDistributionClient {
  private final ComponentDiskCache cache;
  private final TransferLimits limits;
  private final RandomGenerator random;
  private final LongSupplier nanos;
  private final Map<Digest, CompletableFuture<DownloadReport>> running = new ConcurrentHashMap<>();
  private final Swarms swarms = new Swarms();

  /**
   * Creates a client that downloads into the given cache.
   *
   * @param random spreads the requests of nodes that start together; need not be strong
   * @param nanos a monotonic clock in nanoseconds
   */
  public ComponentDistributionClient(
      ComponentDiskCache cache, TransferLimits limits, RandomGenerator random, LongSupplier nanos) {
    this.cache = cache;
    this.limits = limits;
    this.random = random;
    this.nanos = nanos;
  }

  /** The running and past downloads. */
  public Swarms swarms() {
    return swarms;
  }

  /**
   * Downloads a bundle and returns when it is verified and complete on disk. Concurrent calls for
   * one bundle share a download, which uses the first caller's sources and progress listener. A
   * bundle that is already complete needs no source.
   *
   * @throws TransferException if the download fails; verified chunks are kept for the next call
   */
  public DownloadReport download(
      VerifiedManifest manifest, PeerFinder peers, List<Source> trusted, Progress progress) {
    return download(
        ContentLayout.of(manifest.manifest()), manifest.envelope(), peers, trusted, progress);
  }

  /** Downloads a bundle with a fixed list of peers. */
  public DownloadReport download(
      VerifiedManifest manifest, List<Source> peers, List<Source> trusted, Progress progress) {
    return download(manifest, PeerFinder.of(peers), trusted, progress);
  }

  DownloadReport download(
      ContentLayout layout,
      byte[] envelope,
      List<Source> peers,
      List<Source> trusted,
      Progress progress) {
    return download(layout, envelope, PeerFinder.of(peers), trusted, progress);
  }

  /** Downloads any content; the caller answers for the digests of its chunks. */
  public DownloadReport download(
      ContentLayout layout,
      byte[] envelope,
      PeerFinder peers,
      List<Source> trusted,
      Progress progress) {
    while (true) {
      CompletableFuture<DownloadReport> mine = new CompletableFuture<>();
      CompletableFuture<DownloadReport> other = running.putIfAbsent(layout.root(), mine);
      if (other == null) {
        return lead(
            mine, () -> transfer(layout, envelope, peers, trusted, progress), layout.root());
      }
      Optional<DownloadReport> shared = follow(other, layout);
      if (shared.isPresent()) {
        return shared.get();
      }
    }
  }

  private DownloadReport lead(
      CompletableFuture<DownloadReport> mine, Download download, Digest root) {
    try {
      DownloadReport report = download.run();
      mine.complete(report);
      return report;
    } catch (RuntimeException | Error e) {
      mine.completeExceptionally(e);
      throw e;
    } finally {
      running.remove(root, mine);
    }
  }

  @FunctionalInterface
  private interface Download {
    DownloadReport run();
  }

  /** Waits for another caller's download; empty if that caller was interrupted. */
  private static Optional<DownloadReport> follow(
      CompletableFuture<DownloadReport> other, ContentLayout layout) {
    try {
      return Optional.of(other.get());
    } catch (ExecutionException e) {
      if (e.getCause() instanceof TransferException theirs) {
        if (theirs.reason() == Reason.INTERRUPTED) {
          return Optional.empty();
        }
        throw new TransferException(
            theirs.reason(), String.valueOf(theirs.getMessage()), theirs, theirs.report());
      }
      throw new IllegalStateException(
          "the shared download of %s failed".formatted(layout.name()), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new TransferException(
          Reason.INTERRUPTED, "the wait for %s was interrupted".formatted(layout.name()), e, null);
    }
  }

  private DownloadReport transfer(
      ContentLayout layout,
      byte[] envelope,
      PeerFinder peers,
      List<Source> trusted,
      Progress progress) {
    if (cache.open(layout.root()).isPresent()) {
      return new DownloadReport(
          layout.root(), Duration.ZERO, Map.of(), List.of(), 0, layout.contentBytes(), 0);
    }
    boolean interrupted = false;
    try (Partial partial = cache.begin(layout, envelope);
        OlderIndex older =
            new OlderIndex(layout.contentBytes(), () -> cache.versionsLike(layout.root()), nanos)) {
      Transfer transfer =
          new Transfer(partial, older, peers, trusted, progress, nanos, limits, forkedRandom());
      swarms.begun(transfer);
      try {
        DownloadReport report = transfer.run();
        cache.complete(layout.root());
        return report;
      } finally {
        swarms.ended(transfer);
      }
    } catch (CacheException e) {
      throw new TransferException(Reason.CACHE, String.valueOf(e.getMessage()), e, null);
    } catch (TransferException e) {
      interrupted = e.reason() == Reason.INTERRUPTED;
      throw e;
    } finally {
      if (interrupted) {
        // Restore the interrupt only now: it would have disturbed closing the download's files.
        Thread.currentThread().interrupt();
      }
    }
  }

  private synchronized RandomGenerator forkedRandom() {
    return new SplittableRandom(random.nextLong());
  }
}
