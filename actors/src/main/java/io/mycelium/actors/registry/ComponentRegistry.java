package io.mycelium.actors.registry;

import io.mycelium.actors.placement.FleetView;
import io.mycelium.api.Component;
import io.mycelium.api.ComponentId;
import io.mycelium.api.Version;
import io.mycelium.api.VersionRange;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.PersistentMap;
import io.mycelium.distribution.bundle.Manifest;
import io.mycelium.distribution.bundle.Platform;
import io.mycelium.distribution.bundle.Program;
import io.mycelium.distribution.bundle.VerifiedManifest;
import io.mycelium.distribution.cache.ContentRelease;
import io.mycelium.distribution.release.LogEntry;
import io.mycelium.distribution.release.MissingStatementException;
import io.mycelium.distribution.release.Publication;
import io.mycelium.distribution.release.Release;
import io.mycelium.distribution.release.ReleaseLog;
import io.mycelium.distribution.release.ReleaseStatement;
import io.mycelium.distribution.release.TreeHead;
import io.mycelium.distribution.store.StatementStore;
import io.mycelium.runtime.exec.HostOffer;
import io.mycelium.runtime.lifecycle.Releases;
import io.mycelium.runtime.version.CompatibilityMatrix;
import io.mycelium.runtime.version.ComponentVersionRegistry;
import io.mycelium.runtime.version.DependencyResolver;
import io.mycelium.runtime.version.Resolution;
import io.mycelium.runtime.version.VersionBound;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This node's verified copy of the release log. Thread-safe: only {@link ReleaseReader} changes it,
 * by replacing the whole log.
 */
public final class ComponentRegistry implements Releases {
  private static final Logger LOG = LoggerFactory.getLogger(ComponentRegistry.class);

  private final StatementStore store;
  private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
  private volatile Known known;
  private volatile ReleaseLog verified;
  private volatile String waitsFor = "";
  private volatile boolean wasRead;
  private volatile boolean caughtUp;

  private volatile ReleaseLog witnessed;
  private volatile ReleaseLog resumed;

  /** A log with an index of its publications by content root, in log order. */
  private record Known(
      ReleaseLog log, PersistentMap<Digest, PersistentMap<Long, LogEntry>> byRoot) {
    /** Extends the index to a log that continues this one, scanning only the new entries. */
    Known grown(ReleaseLog longer) {
      PersistentMap<Digest, PersistentMap<Long, LogEntry>> more = byRoot;
      for (LogEntry entry : longer.entriesFrom(log.lastIndex() + 1)) {
        Digest root = entry.publication().map(Publication::root).orElse(null);
        if (root != null) {
          PersistentMap<Long, LogEntry> known = more.get(root);
          more =
              more.with(
                  root,
                  (known == null ? PersistentMap.<Long, LogEntry>empty() : known)
                      .with(entry.index(), entry));
        }
      }
      return new Known(longer, more);
    }

    /** The current state of the first so many bundles with this content root. */
    Stream<io.mycelium.distribution.release.Release> releases(Digest root, int max) {
      PersistentMap<Long, LogEntry> published = byRoot.get(root);
      return published == null
          ? Stream.empty()
          : published.valuesFrom(0L, max).stream().flatMap(this::bundleOf);
    }

    private Stream<io.mycelium.distribution.release.Release> bundleOf(LogEntry entry) {
      return entry.publication().flatMap(is -> log.release(is.component(), is.version())).stream()
          .flatMap(io.mycelium.distribution.release.Release::bundles)
          .filter(bundle -> bundle.index() == entry.index());
    }
  }

  /** Creates a registry from a log, with no files of its own. */
  public ComponentRegistry(ReleaseLog log) {
    this(log, StatementStore.temporary());
  }

  /** Creates a registry from a log; at startup, the empty log of the fleet's root key. */
  public ComponentRegistry(ReleaseLog log, StatementStore store) {
    this.store = store;
    this.known = new Known(ReleaseLog.rootedIn(log.firstKey()), PersistentMap.empty()).grown(log);
    this.verified = log;
    this.witnessed = log;
    this.resumed = log;
  }

  /** The place of the signed statements. */
  public StatementStore store() {
    return store;
  }

  /**
   * Takes the log that this node used before from its store, before the reader starts. It takes
   * effect once the reader has found its last statement in the fleet's log.
   */
  public void resume(TreeHead used) {
    store
        .resume(log().firstKey(), used)
        .ifPresent(
            stored -> {
              resumed = stored.before();
              witnessed = stored.log();
            });
  }

  ReleaseLog resumed() {
    return resumed;
  }

  /** The longest log that the witnesses have signed, without later withdrawals. */
  public ReleaseLog witnessed() {
    return witnessed;
  }

  void witnessed(ReleaseLog longer) {
    witnessed = longer;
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
            .flatMap(entry -> entry.other().stream())
            .anyMatch(is -> is.withdrawsReleases() || is instanceof ReleaseStatement.RevokeNode);
  }

  /**
   * The manifest of a release, yanked or not: this node's, unless the version names a platform. The
   * first call may block; empty also while the manifest can't be fetched.
   */
  public Optional<VerifiedManifest> manifest(ComponentId component, Version version) {
    return log().bundle(component, version).flatMap(release -> manifestOf(own(release)));
  }

  private static Optional<VerifiedManifest> manifestOf(
      io.mycelium.distribution.release.Release release) {
    try {
      return Optional.of(release.verified());
    } catch (MissingStatementException e) {
      LOG.warn("{} {}: {}", release.component(), release.version(), e.getMessage());
      return Optional.empty();
    }
  }

  /**
   * The releases with this content root, yanked or not, in log order. A bundle on a node's disk
   * belongs to all of them.
   */
  public List<ContentRelease> releases(Digest root) {
    return known.releases(root, Integer.MAX_VALUE).map(ContentRelease::of).toList();
  }

  /**
   * The manifest that controls access to a content root: that of its first release, even if yanked
   * or revoked. Any publisher can copy a chunk list from the log and publish it under another name,
   * which must neither grant nor deny access to the original.
   */
  public Optional<VerifiedManifest> firstManifest(Digest root) {
    return known.releases(root, 1).findFirst().flatMap(ComponentRegistry::manifestOf);
  }

  /** Whether the {@link #firstManifest} of a content lets every node have it. */
  public boolean isOpen(Digest root) {
    return known.releases(root, 1).anyMatch(release -> !release.traits().restricted());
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
        .anyMatch(release -> held.test(release.publication().root()));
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
    return best(component, range).map(Release::of);
  }

  @Override
  public Optional<Release> exactly(ComponentId component, Version version) {
    return log().bundle(component, version).map(Release::of);
  }

  @Override
  public long lastIndex() {
    return known.log().head().lastIndex();
  }

  /** The newest usable release in the range. */
  public Optional<FleetView.ReleaseFacts> resolve(ComponentId component, VersionRange range) {
    return inRange(component, range)
        .filter(io.mycelium.distribution.release.Release::isUsable)
        .findFirst()
        .flatMap(ComponentRegistry::manifestOf)
        .map(verified -> released(verified.manifest()));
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
                    .map(why -> "%s can't be used: %s".formatted(best.version(), why)));
  }

  /** Whether all releases of a component are images. No update rule applies to those. */
  boolean hasOnlyImages(ComponentId component) {
    ReleaseLog log = log();
    return log.newestFirst(component).findAny().isPresent()
        && log.newestFirst(component).allMatch(release -> release.traits().image());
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
        manifest.runsSteps(),
        manifest.program().map(Program::memoryByOperation).orElse(Map.of()),
        manifest.program().isPresent());
  }

  @Override
  public boolean isProgram(ComponentId component, Version version) {
    return log()
        .bundle(component, version)
        .filter(release -> release.traits().program())
        .isPresent();
  }

  @Override
  public boolean servesData(ComponentId component) {
    ReleaseLog log = log();
    return log.components().stream()
        .flatMap(each -> log.releases(each).stream())
        .filter(io.mycelium.distribution.release.Release::isUsable)
        .filter(release -> release.traits().drains())
        .anyMatch(keeper -> keeper.component().equals(component) || needs(log, keeper, component));
  }

  private static boolean needs(
      ReleaseLog log, io.mycelium.distribution.release.Release release, ComponentId other) {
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

  /** Whether this node has read the log since its start, and uses as much as in its last run. */
  public boolean wasRead() {
    return wasRead;
  }

  @Override
  public boolean hasCaughtUp() {
    return caughtUp;
  }

  void markCaughtUp() {
    caughtUp = true;
  }

  void markRead() {
    wasRead = true;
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
        .filter(io.mycelium.distribution.release.Release::isUsable)
        .findFirst()
        .or(() -> inRange(component, range).findFirst());
  }

  private Stream<io.mycelium.distribution.release.Release> inRange(
      ComponentId component, VersionRange range) {
    return known.log().newestFirst(component).filter(release -> range.contains(release.version()));
  }

  private static io.mycelium.distribution.release.Release own(
      io.mycelium.distribution.release.Release release) {
    return release.bundleFor(Platform.HERE).orElse(release);
  }

  /** The registration of a listener; closing it removes the listener. */
  @FunctionalInterface
  public interface Listening extends AutoCloseable {
    @Override
    void close();
  }
}
