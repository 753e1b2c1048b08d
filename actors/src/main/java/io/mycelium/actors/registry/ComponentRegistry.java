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
import io.mycelium.distribution.bundle.VerifiedManifest;
import io.mycelium.distribution.cache.ContentRelease;
import io.mycelium.distribution.release.LogEntry;
import io.mycelium.distribution.release.ReleaseLog;
import io.mycelium.distribution.release.ReleaseStatement;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The release log as this node has verified it. Safe for use by several threads; one reader changes
 * it, by a whole new log each time.
 */
public final class ComponentRegistry implements Releases {
  private static final Comparator<io.mycelium.distribution.release.Release> BY_VERSION =
      Comparator.comparing(release -> release.verified().manifest().version());

  private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
  private volatile Known known;
  private volatile ReleaseLog verified;
  private volatile String waitsFor = "";

  /** A log and where in it the releases of each content were published, in their order. */
  private record Known(
      ReleaseLog log, PersistentMap<Digest, List<ReleaseStatement.Publish>> byRoot) {
    Known(ReleaseLog log) {
      this(log, contents(PersistentMap.empty(), log, 1));
    }

    /** What is known with a log that goes on from this one; only what is new is looked at. */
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

    /** The releases that have a content, as they are now. */
    Stream<io.mycelium.distribution.release.Release> releases(Digest root) {
      List<ReleaseStatement.Publish> published = byRoot.get(root);
      return published == null
          ? Stream.empty()
          : published.stream()
              .map(publish -> log.release(publish.component(), publish.version()).orElseThrow());
    }
  }

  /** A registry that knows the log so far; at the start the empty one of the fleet's root. */
  public ComponentRegistry(ReleaseLog log) {
    this.known = new Known(log);
    this.verified = log;
  }

  /** What is known now. */
  public ReleaseLog log() {
    return known.log();
  }

  /**
   * The log as far as it was verified here. What is beyond {@link #log} waits for its witnesses:
   * the owner of the log judges by it, but nothing of it is used.
   */
  public ReleaseLog verified() {
    ReleaseLog used = log();
    ReleaseLog further = verified;
    return further.head().lastIndex() > used.head().lastIndex() ? further : used;
  }

  void verified(ReleaseLog longer) {
    verified = longer;
  }

  /** Whether a statement has effect here: what takes something back needs no witness for that. */
  public boolean obeys(long index) {
    return index <= lastIndex()
        || verified().entriesFrom(index, 1).stream()
            .map(LogEntry::statement)
            .anyMatch(is -> is.withdrawsReleases() || is instanceof ReleaseStatement.RevokeNode);
  }

  /** The manifest of a release, yanked or not. */
  public Optional<VerifiedManifest> manifest(ComponentId component, Version version) {
    return known.log().release(component, version).map(release -> release.verified());
  }

  /**
   * The releases that have a content, yanked or not, in the order of the log. What is on the disk
   * of a node belongs to each of them.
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
   * The manifest that says who may have a content: that of the release which had it first, also
   * when that was yanked or revoked. Anybody can copy a list of chunks out of the log and publish
   * it under a name of his own; that must neither open nor close what is another's.
   */
  public Optional<VerifiedManifest> firstManifest(Digest root) {
    return known.releases(root).findFirst().map(release -> release.verified());
  }

  /** Whether all releases that have a content were yanked or revoked; false if none is known. */
  public boolean isWithdrawn(Digest root) {
    List<ContentRelease> releases = releases(root);
    return !releases.isEmpty() && releases.stream().allMatch(ContentRelease::withdrawn);
  }

  /**
   * Whether a content takes the place of a revoked release, of which this node holds the bundle.
   */
  public boolean replacesRevoked(Digest root, Predicate<Digest> held) {
    return releases(root).stream()
        .map(ContentRelease::component)
        .distinct()
        .flatMap(component -> log().releases(component).stream())
        .filter(io.mycelium.distribution.release.Release::isRevoked)
        .anyMatch(release -> held.test(release.verified().manifest().root()));
  }

  /** What the manifest of a published content states of a chunk; nothing if it has none such. */
  public Optional<Digest> chunk(Digest root, int index) {
    return firstManifest(root)
        .map(release -> release.manifest().chunks())
        .filter(chunks -> index >= 0 && index < chunks.size())
        .map(chunks -> chunks.get(index).digest());
  }

  /** Calls back on the thread that brought a longer log, until closed; must not block. */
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
    return known.log().release(component, version).map(ComponentRegistry::facts);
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
   * Why none of the releases in the range is usable, for people; nothing if one is, or if there are
   * none.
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

  /** What placement needs to know of a manifest. */
  public static FleetView.ReleaseFacts released(Manifest manifest) {
    return new FleetView.ReleaseFacts(
        manifest.component(),
        manifest.version(),
        manifest.root(),
        manifest.contentBytes(),
        manifest.memoryBytes(),
        manifest.operations().containsKey(FleetView.ReleaseFacts.DRAIN));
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

  /** Takes a longer log that the reader has verified. */
  void accept(ReleaseLog longer) {
    known = known.grown(longer);
    waitsFor = "";
    changed();
  }

  /** There is more of the log, but it is not used yet. */
  void await(String why) {
    waitsFor = why;
  }

  /** Why what the log has new is not used yet: a stable name and a text; empty if nothing waits. */
  public String waitsFor() {
    return waitsFor;
  }

  /** Calls back who listens, though the log is the same: what is made of it is not. */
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

  private static Release facts(io.mycelium.distribution.release.Release release) {
    Manifest manifest = release.verified().manifest();
    return new Release(
        manifest.component(),
        manifest.version(),
        manifest.root(),
        release.verified().envelopeDigest(),
        release.index(),
        !release.isUsable(),
        release.isRevoked());
  }

  /** Ends by being closed. */
  @FunctionalInterface
  public interface Listening extends AutoCloseable {
    @Override
    void close();
  }
}
