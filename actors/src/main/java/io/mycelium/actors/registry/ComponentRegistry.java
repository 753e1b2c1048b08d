package io.mycelium.actors.registry;

import io.mycelium.actors.instance.Releases;
import io.mycelium.actors.task.FleetView;
import io.mycelium.actors.version.CompatibilityMatrix;
import io.mycelium.actors.version.ComponentVersionRegistry;
import io.mycelium.actors.version.DependencyResolver;
import io.mycelium.actors.version.Resolution;
import io.mycelium.actors.version.VersionBound;
import io.mycelium.api.Component;
import io.mycelium.api.ComponentId;
import io.mycelium.api.Version;
import io.mycelium.api.VersionRange;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.PersistentMap;
import io.mycelium.distribution.bundle.Manifest;
import io.mycelium.distribution.bundle.Platform;
import io.mycelium.distribution.bundle.VerifiedManifest;
import io.mycelium.distribution.cache.ContentRelease;
import io.mycelium.distribution.release.LogEntry;
import io.mycelium.distribution.release.Release;
import io.mycelium.distribution.release.ReleaseLog;
import io.mycelium.distribution.release.ReleaseStatement;
import io.mycelium.runtime.exec.HostOffer;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * This node's verified copy of the release log. Thread-safe: only {@link ReleaseReader} changes it,
 * by replacing the whole log.
 */
public final class ComponentRegistry implements Releases {
  private static final Comparator<io.mycelium.distribution.release.Release> BY_VERSION =
      Comparator.comparing(release -> release.verified().manifest().version());

  private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
  private volatile Known known;
  private volatile ReleaseLog verified;
  private volatile String waitsFor = "";

  /** A log with an index of its publications by content root, in log order. */
  private record Known(
      ReleaseLog log, PersistentMap<Digest, List<ReleaseStatement.Publish>> byRoot) {
    Known(ReleaseLog log) {
      this(log, contents(PersistentMap.empty(), log, 1));
    }

    /** Extends the index to a log that continues this one, scanning only the new entries. */
    Known grown(ReleaseLog longer) {
      return new Known(longer, contents(byRoot, longer, log.head().lastIndex() + 1));
    }

    private static PersistentMap<Digest, List<ReleaseStatement.Publish>> contents(
        PersistentMap<Digest, List<ReleaseStatement.Publish>> before, ReleaseLog log, long from) {
      PersistentMap<Digest, List<ReleaseStatement.Publish>> byRoot = before;
      for (LogEntry entry : log.entriesFrom(from)) {
        if (entry.statement() instanceof ReleaseStatement.Publish publish) {
          List<ReleaseStatement.Publish> known = byRoot.get(publish.root());
          byRoot =
              byRoot.with(
                  publish.root(),
                  known == null
                      ? List.of(publish)
                      : Stream.concat(known.stream(), Stream.of(publish)).toList());
        }
      }
      return byRoot;
    }

    /** The current state of the releases with this content root. */
    Stream<io.mycelium.distribution.release.Release> releases(Digest root) {
      List<ReleaseStatement.Publish> published = byRoot.get(root);
      return published == null
          ? Stream.empty()
          : published.stream()
              .map(publish -> log.release(publish.component(), publish.version()).orElseThrow())
              .flatMap(io.mycelium.distribution.release.Release::bundles)
              .filter(bundle -> bundle.verified().manifest().root().equals(root))
              .sorted(Comparator.comparingLong(io.mycelium.distribution.release.Release::index))
              .distinct();
    }
  }

  /** Creates a registry from a log; at startup, the empty log of the fleet's root key. */
  public ComponentRegistry(ReleaseLog log) {
    this.known = new Known(log);
    this.verified = log;
  }

  /** The log that is in effect on this node. */
  public ReleaseLog log() {
    return known.log();
  }

  /**
   * The log as far as this node has verified it. Entries beyond {@link #log} await their witnesses:
   * the owner of the log decides by them, but they are not in effect.
   */
  public ReleaseLog verified() {
    ReleaseLog used = log();
    ReleaseLog further = verified;
    return further.head().lastIndex() > used.head().lastIndex() ? further : used;
  }

  void verified(ReleaseLog longer) {
    verified = longer;
  }

  /** Whether the statement is in effect here; yanks and revocations need no witnesses. */
  public boolean obeys(long index) {
    return index <= lastIndex()
        || verified().entriesFrom(index, 1).stream()
            .map(LogEntry::statement)
            .anyMatch(is -> is.withdrawsReleases() || is instanceof ReleaseStatement.RevokeNode);
  }

  /** The manifest of a release, yanked or not: this node's, unless the version names a platform. */
  public Optional<VerifiedManifest> manifest(ComponentId component, Version version) {
    return log().bundle(component, version).map(release -> own(release).verified());
  }

  /**
   * The releases with this content root, yanked or not, in log order. A bundle on a node's disk
   * belongs to all of them.
   */
  public List<ContentRelease> releases(Digest root) {
    return known
        .releases(root)
        .map(
            release ->
                ContentRelease.of(release.verified().manifest(), release.withdrawn().isPresent()))
        .toList();
  }

  /**
   * The manifest that controls access to a content root: that of its first release, even if yanked
   * or revoked. Any publisher can copy a chunk list from the log and publish it under another name,
   * which must neither grant nor deny access to the original.
   */
  public Optional<VerifiedManifest> firstManifest(Digest root) {
    return known.releases(root).findFirst().map(release -> release.verified());
  }

  /** Whether all releases with this root are yanked or revoked; false if none is known. */
  public boolean isWithdrawn(Digest root) {
    List<ContentRelease> releases = releases(root);
    return !releases.isEmpty() && releases.stream().allMatch(ContentRelease::withdrawn);
  }

  /** Whether the root belongs to a component of which this node holds a revoked release. */
  public boolean replacesRevoked(Digest root, Predicate<Digest> held) {
    return releases(root).stream()
        .map(ContentRelease::component)
        .distinct()
        .flatMap(component -> log().releases(component).stream())
        .filter(io.mycelium.distribution.release.Release::isRevoked)
        .flatMap(io.mycelium.distribution.release.Release::bundles)
        .anyMatch(release -> held.test(release.verified().manifest().root()));
  }

  /** The digest of a chunk in the root's manifest; empty if there is no such chunk. */
  public Optional<Digest> chunk(Digest root, int index) {
    return firstManifest(root)
        .map(release -> release.manifest().chunks())
        .filter(chunks -> index >= 0 && index < chunks.size())
        .map(chunks -> chunks.get(index).digest());
  }

  /** Adds a listener until closed; it runs on the updating thread and must not block. */
  public Listening listen(Runnable changed) {
    listeners.add(changed);
    return () -> listeners.remove(changed);
  }

  @Override
  public Optional<Release> newest(ComponentId component, VersionRange range) {
    return best(component, range).map(ComponentRegistry::facts);
  }

  @Override
  public Optional<Release> exactly(ComponentId component, Version version) {
    return log().bundle(component, version).map(ComponentRegistry::facts);
  }

  @Override
  public long lastIndex() {
    return known.log().head().lastIndex();
  }

  /** The newest usable release in the range. */
  public Optional<FleetView.ReleaseFacts> resolve(ComponentId component, VersionRange range) {
    return inRange(component, range)
        .filter(io.mycelium.distribution.release.Release::isUsable)
        .max(BY_VERSION)
        .map(release -> released(release.verified().manifest()));
  }

  /**
   * A human-readable reason why no release in the range is usable; empty if one is usable or the
   * range has none.
   */
  public Optional<String> whyNone(ComponentId component, VersionRange range) {
    return best(component, range)
        .flatMap(
            best ->
                best.whyUnusable()
                    .map(
                        why ->
                            "%s can't be used: %s"
                                .formatted(best.verified().manifest().version(), why)));
  }

  /** Whether all releases of a component are images. No update rule applies to those. */
  boolean hasOnlyImages(ComponentId component) {
    var releases = log().releases(component);
    return !releases.isEmpty()
        && releases.stream().allMatch(release -> release.verified().manifest().image().isPresent());
  }

  /** Extracts the facts that placement needs from a manifest. */
  public static FleetView.ReleaseFacts released(Manifest manifest) {
    return new FleetView.ReleaseFacts(
        manifest.component(),
        manifest.version(),
        manifest.root(),
        manifest.contentBytes() + manifest.treeBytes(),
        manifest.slotMemoryBytes(),
        manifest.operations().containsKey(FleetView.ReleaseFacts.DRAIN),
        HostOffer.neededBy(manifest),
        manifest.runsSteps());
  }

  @Override
  public boolean servesData(ComponentId component) {
    ReleaseLog log = log();
    return log.components().stream()
        .flatMap(each -> log.releases(each).stream())
        .filter(io.mycelium.distribution.release.Release::isUsable)
        .map(release -> released(release.verified().manifest()))
        .filter(FleetView.ReleaseFacts::keepsData)
        .anyMatch(keeper -> keeper.component().equals(component) || needs(log, keeper, component));
  }

  private static boolean needs(ReleaseLog log, FleetView.ReleaseFacts release, ComponentId other) {
    var resolver =
        new DependencyResolver(
            ComponentVersionRegistry.of(log),
            CompatibilityMatrix.EMPTY,
            VersionBound.OfComponents.NONE,
            Component.API_VERSION);
    return resolver.resolve(release.component(), VersionRange.exactly(release.version()))
            instanceof Resolution.Selected selected
        && selected.loadOrder().stream().anyMatch(each -> each.component().equals(other));
  }

  /** Puts a longer, verified log into effect. */
  void accept(ReleaseLog longer) {
    known = known.grown(longer);
    waitsFor = "";
    changed();
  }

  /** Records why newer entries of the log are not in effect yet. */
  void await(String why) {
    waitsFor = why;
  }

  /** Why newer entries are not in effect, as a stable code and a text; empty if none wait. */
  public String waitsFor() {
    return waitsFor;
  }

  /** Notifies the listeners; also used when only data derived from the log has changed. */
  void changed() {
    listeners.forEach(Runnable::run);
  }

  /** The newest usable release in the range; the newest of all if none is usable. */
  private Optional<io.mycelium.distribution.release.Release> best(
      ComponentId component, VersionRange range) {
    return inRange(component, range)
        .max(
            Comparator.comparing(io.mycelium.distribution.release.Release::isUsable)
                .thenComparing(BY_VERSION));
  }

  private Stream<io.mycelium.distribution.release.Release> inRange(
      ComponentId component, VersionRange range) {
    return known.log().releases(component).stream()
        .filter(release -> range.contains(release.verified().manifest().version()));
  }

  private static io.mycelium.distribution.release.Release own(
      io.mycelium.distribution.release.Release release) {
    return release.bundleFor(Platform.HERE).orElse(release);
  }

  private static Release facts(io.mycelium.distribution.release.Release all) {
    var release = own(all);
    Manifest manifest = release.verified().manifest();
    return new Release(
        manifest.component(),
        manifest.declaration().versionOn(Platform.HERE),
        manifest.root(),
        release.verified().envelopeDigest(),
        release.index(),
        !release.isUsable(),
        release.isRevoked(),
        manifest.declaration().runsOn(Platform.HERE)
            ? ""
            : Platform.mismatch(
                manifest.component() + " " + manifest.version(), all.platforms(), Platform.HERE));
  }

  /** The registration of a listener; closing it removes the listener. */
  @FunctionalInterface
  public interface Listening extends AutoCloseable {
    @Override
    void close();
  }
}
