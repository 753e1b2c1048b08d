package io.mycelium.host;

import io.mycelium.api.ComponentId;
import io.mycelium.api.Version;
import io.mycelium.api.VersionRange;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.bundle.VerifiedManifest;
import io.mycelium.distribution.cache.ContentRelease;
import io.mycelium.distribution.release.Release;
import io.mycelium.distribution.release.ReleaseLog;
import io.mycelium.runtime.fetch.Wanted;
import io.mycelium.runtime.lifecycle.Releases;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** One state of the release log, in the forms that the rules and the cache ask for. Immutable. */
final class LogReleases implements Releases {
  /** Before any log was read. */
  static final LogReleases NONE = new LogReleases(Optional.empty(), Map.of());

  private final Optional<ReleaseLog> log;
  private final Map<Digest, List<io.mycelium.distribution.release.Release>> byRoot;

  private LogReleases(
      Optional<ReleaseLog> log,
      Map<Digest, List<io.mycelium.distribution.release.Release>> byRoot) {
    this.log = log;
    this.byRoot = byRoot;
  }

  static LogReleases of(ReleaseLog log) {
    return new LogReleases(
        Optional.of(log),
        log.bundles().collect(Collectors.groupingBy(bundle -> bundle.publication().root())));
  }

  Optional<ReleaseLog> log() {
    return log;
  }

  /** The releases that have a content. */
  List<ContentRelease> withContent(Digest root) {
    return byRoot.getOrDefault(root, List.of()).stream().map(ContentRelease::of).toList();
  }

  /** A manifest of a content; may block. */
  Optional<VerifiedManifest> manifest(Digest root) {
    return byRoot.getOrDefault(root, List.of()).stream()
        .findFirst()
        .map(bundle -> bundle.verified());
  }

  /** The manifest of a release; may block. */
  Optional<VerifiedManifest> manifest(Wanted wanted) {
    return log.flatMap(known -> known.release(wanted.component(), wanted.version()))
        .map(release -> release.verified());
  }

  /** Refuses a release that has no bundle for this platform. */
  @Override
  public Choice choose(ComponentId component, VersionRange range, Set<Version> held) {
    Choice choice = Releases.super.choose(component, range, held);
    return choice instanceof Choice.Take take && !take.release().foreign().isEmpty()
        ? new Choice.None(take.release().foreign(), true)
        : choice;
  }

  @Override
  public Optional<Release> newest(ComponentId component, VersionRange range) {
    return log.stream()
        .flatMap(known -> known.newestFirst(component))
        .filter(release -> range.contains(release.version()))
        .map(Release::of)
        .min(Comparator.comparing(Release::yanked));
  }

  @Override
  public Optional<Release> exactly(ComponentId component, Version version) {
    return log.flatMap(known -> known.release(component, version)).map(Release::of);
  }

  @Override
  public long lastIndex() {
    return log.map(ReleaseLog::lastIndex).orElse(0L);
  }
}
