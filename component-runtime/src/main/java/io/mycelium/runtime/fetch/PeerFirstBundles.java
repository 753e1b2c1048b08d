package io.mycelium.runtime.fetch;

import io.mycelium.api.ComponentId;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.bundle.Manifest;
import io.mycelium.distribution.bundle.VerifiedManifest;
import io.mycelium.distribution.cache.CacheException;
import io.mycelium.distribution.cache.CachedBundle;
import io.mycelium.distribution.cache.ComponentDiskCache;
import io.mycelium.distribution.cache.ContentRelease;
import io.mycelium.distribution.cache.Holding;
import io.mycelium.distribution.cache.RemoveOutcome;
import io.mycelium.distribution.download.ComponentDistributionClient;
import io.mycelium.distribution.download.DownloadReport;
import io.mycelium.distribution.download.PeerFinder;
import io.mycelium.distribution.download.TransferException;
import io.mycelium.distribution.peer.RateClass;
import io.mycelium.distribution.source.Source;
import io.mycelium.distribution.trust.VerificationException;
import io.mycelium.runtime.lifecycle.BundleEvidence;
import io.mycelium.runtime.lifecycle.CachedVersion;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Bundles from the disk cache, else from peers, else from trusted sources. */
public final class PeerFirstBundles implements Bundles {
  private static final Logger LOG = LoggerFactory.getLogger(PeerFirstBundles.class);

  /**
   * The sources of bundles.
   *
   * @param releases the manifest of the release that is wanted, verified against the log that this
   *     node knows
   * @param contents a manifest of a content, of any release that has it
   * @param peers finds the peers that offer a bundle now
   * @param trusted asked in order for the chunks that no usable peer has
   * @param refusal why this node may not have a content, from any source
   */
  public record Origins(
      Function<Wanted, Optional<VerifiedManifest>> releases,
      Function<Digest, Optional<VerifiedManifest>> contents,
      Peers peers,
      List<Source> trusted,
      Function<Digest, Optional<String>> refusal) {
    /** Copies the list. */
    public Origins {
      trusted = List.copyOf(trusted);
    }

    /** The sources of a node that may have every bundle. */
    public Origins(
        Function<Wanted, Optional<VerifiedManifest>> releases,
        Function<Digest, Optional<VerifiedManifest>> contents,
        Peers peers,
        List<Source> trusted) {
      this(releases, contents, peers, trusted, root -> Optional.empty());
    }
  }

  /**
   * The local storage of bundles.
   *
   * @param cache the files
   * @param uses the bundles that slots use
   */
  public record Disk(ComponentDiskCache cache, BundleUses uses) {}

  private final ComponentDiskCache cache;
  private final BundleUses uses;
  private final ComponentDistributionClient client;
  private final Origins origins;
  private final LongSupplier nanos;
  private final InstantSource clock;

  /**
   * Bundles of one cache.
   *
   * @param nanos a monotonic clock
   * @param clock dates the end of an unused bundle's retention, which survives restarts
   */
  public PeerFirstBundles(
      Disk disk,
      ComponentDistributionClient client,
      Origins origins,
      LongSupplier nanos,
      InstantSource clock) {
    this.cache = disk.cache();
    this.uses = disk.uses();
    this.client = client;
    this.origins = origins;
    this.nanos = nanos;
    this.clock = clock;
  }

  @Override
  public Optional<BundleEvidence> fetch(Wanted wanted, Progress progress) {
    VerifiedManifest manifest = manifestOf(wanted);
    Optional<String> refusal = origins.refusal().apply(wanted.root());
    if (refusal.isPresent()) {
      throw new BundleException(BundleException.Kind.UNENTITLED, refusal.get());
    }
    if (cache.open(wanted.root()).filter(PeerFirstBundles::isIntact).isPresent()) {
      cache.cancelCleanup(wanted.root());
      return Optional.empty();
    }
    FetchProgress told =
        new FetchProgress(
            progress,
            new FetchProgress.Subject(
                wanted,
                manifest.manifest().contentBytes(),
                () -> client.swarms().fetching(wanted.root())),
            origins.trusted(),
            nanos);
    DownloadReport report =
        download(
            manifest, told.heard(origins.peers().finder(wanted.root(), wanted.rateClass())), told);
    told.begin();
    cache.cancelCleanup(wanted.root());
    progress.verifying();
    report.blamed().forEach(blame -> LOG.warn("{}: dropped {}", wanted, blame));
    report
        .sources()
        .forEach(
            (source, use) -> {
              if (!use.trouble().isEmpty()) {
                LOG.info("{}: let go of {}: {}", wanted, source, use.trouble());
              }
            });
    return Optional.of(evidence(manifest, report));
  }

  /** A corrupt copy becomes a partial download. The load that follows need not hash it again. */
  private static boolean isIntact(CachedBundle bundle) {
    try {
      bundle.verifyUnlessFresh();
      return true;
    } catch (CacheException e) {
      if (e.reason() != CacheException.Reason.ROTTEN) {
        throw e;
      }
      LOG.warn("{}", e.getMessage());
      return false;
    }
  }

  private VerifiedManifest manifestOf(Wanted wanted) {
    Optional<VerifiedManifest> known;
    try {
      known = origins.releases().apply(wanted);
    } catch (VerificationException e) {
      throw new BundleException(
          BundleException.Kind.FORGED, e.reason() + ": " + String.valueOf(e.getMessage()));
    }
    VerifiedManifest manifest =
        known.orElseThrow(
            () ->
                new BundleException(
                    BundleException.Kind.UNAVAILABLE,
                    "this node does not know the release %s %s with the root %s yet"
                        .formatted(wanted.component(), wanted.version(), wanted.root())));
    Manifest signed = manifest.manifest();
    if (!signed.root().equals(wanted.root())) {
      throw new BundleException(
          BundleException.Kind.FORGED,
          "requested %s %s with the root %s, but it was published with %s"
              .formatted(wanted.component(), wanted.version(), wanted.root(), signed.root()));
    }
    return manifest;
  }

  private DownloadReport download(
      VerifiedManifest manifest,
      PeerFinder peers,
      io.mycelium.distribution.download.Progress progress) {
    try {
      DownloadReport report = client.download(manifest, peers, origins.trusted(), progress);
      origins.peers().learn(report);
      return report;
    } catch (TransferException e) {
      DownloadReport report = e.report();
      if (report != null) {
        origins.peers().learn(report);
      }
      String liars = report == null ? "" : blame(report);
      throw new BundleException(
          BundleException.Kind.UNAVAILABLE,
          String.valueOf(e.getMessage()) + (liars.isEmpty() ? "" : "; " + liars),
          e);
    } catch (CacheException e) {
      throw new BundleException(
          BundleException.Kind.UNAVAILABLE, String.valueOf(e.getMessage()), e);
    }
  }

  private static BundleEvidence evidence(VerifiedManifest manifest, DownloadReport report) {
    String liars = blame(report);
    return new BundleEvidence(
        manifest.manifest().root(),
        manifest.envelopeDigest(),
        manifest.manifest().publisher(),
        liars.isEmpty() ? "allowed" : "allowed; " + liars,
        FetchProgress.sources(report),
        manifest.manifest().contentBytes(),
        report.elapsed().toMillis(),
        report.boundMs(),
        report.duplicateBytes());
  }

  private static String blame(DownloadReport report) {
    return String.join(", ", report.blamed().stream().map(DownloadReport.Blame::toString).toList());
  }

  @Override
  public Set<Digest> roots() {
    return cache.holdings().stream()
        .filter(Holding::complete)
        .map(Holding::root)
        .collect(Collectors.toUnmodifiableSet());
  }

  @Override
  public Set<ComponentId> components() {
    return roots().stream()
        .flatMap(root -> cache.releases(root).stream())
        .map(ContentRelease::component)
        .collect(Collectors.toUnmodifiableSet());
  }

  @Override
  public List<CachedVersion> holdings(ComponentId component) {
    List<CachedVersion> holdings = new ArrayList<>();
    for (Holding holding : cache.holdings()) {
      if (holding.complete()) {
        cache.releases(holding.root()).stream()
            .filter(release -> release.component().equals(component))
            .forEach(
                release ->
                    holdings.add(
                        new CachedVersion(
                            release.version(), holding.root(), holding.contentBytes())));
      }
    }
    return holdings;
  }

  /**
   * Fetches the chunks of a bundle that the disk has lost, and no others.
   *
   * @throws BundleException when the chunks are unavailable, or the bundle is unknown
   */
  public void repair(Digest root) {
    VerifiedManifest manifest =
        origins
            .contents()
            .apply(root)
            .orElseThrow(
                () ->
                    new BundleException(
                        BundleException.Kind.UNAVAILABLE,
                        "this node knows no release with the root %s".formatted(root)));
    download(manifest, origins.peers().finder(root, RateClass.BACKGROUND), (verified, total) -> {});
  }

  @Override
  public BundleUses uses() {
    return uses;
  }

  @Override
  public Duration retention(Digest root) {
    if (cache.open(root).isEmpty()) {
      return Duration.ZERO;
    }
    Duration whole =
        cache.releases(root).stream()
            .map(ContentRelease::retention)
            .max(Comparator.naturalOrder())
            .orElse(Duration.ZERO);
    Instant now = clock.instant();
    Optional<Instant> until = cache.cleanupAt(root);
    // After a restart the log may not be known yet: another release may keep it for longer. And a
    // clock that was set back must not keep it for longer than its policy says.
    if (until.filter(at -> !at.isAfter(now.plus(whole))).isEmpty()
        && origins.contents().apply(root).isPresent()) {
      cache.scheduleCleanup(root, now.plus(whole));
      return whole;
    }
    Duration left = until.map(at -> Duration.between(now, at)).orElse(whole);
    return left.isNegative() ? Duration.ZERO : left;
  }

  @Override
  public Optional<String> kept(Digest root) {
    Optional<String> why = cache.keptByRules(root);
    why.ifPresent(_ -> cache.dropTrees(root));
    return why;
  }

  @Override
  public long remove(Digest root) {
    long bytes = cache.freedBytes(root);
    RemoveOutcome outcome = cache.remove(root);
    return switch (outcome) {
      case REMOVED -> bytes;
      case ABSENT -> 0;
      case PINNED, BUSY, LOADED ->
          throw new BundleException(
              BundleException.Kind.REFUSED, "bundle %s is %s".formatted(root, outcome));
    };
  }
}
