package io.mycelium.runtime.version;

import io.mycelium.api.ComponentId;
import io.mycelium.api.Version;
import io.mycelium.api.VersionRange;
import io.mycelium.distribution.release.Release;
import io.mycelium.distribution.release.ReleaseLog;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The versions of the release log that is used, beside the one that was verified. */
record LogVersions(ReleaseLog log, ReleaseLog verified) implements ComponentVersionRegistry {
  @Override
  public long logIndex() {
    return log.head().lastIndex();
  }

  @Override
  public List<ComponentId> components() {
    return log.components().stream().sorted().toList();
  }

  @Override
  public List<PublishedVersion> versions(ComponentId component) {
    return log.releases(component).stream().map(PublishedVersion::of).toList();
  }

  @Override
  public Optional<PublishedVersion> exactly(ComponentId component, Version version) {
    return log.release(component, version).map(PublishedVersion::of);
  }

  @Override
  public VersionRange rangeForTask(ComponentId component, VersionRange asked) {
    return log.newestFirst(component).anyMatch(release -> release.version().isRelease())
        ? asked
        : ComponentVersionRegistry.super.rangeForTask(component, asked);
  }

  @Override
  public boolean isTakenBack(ComponentId component, Version version) {
    return Stream.of(log, verified)
        .allMatch(
            each ->
                each.release(component, version)
                    .filter(release -> !PublishedVersion.of(release).usable())
                    .isPresent());
  }

  @Override
  public List<PublishedVersion> providers(String contract) {
    return components().stream()
        .flatMap(component -> log.releases(component).stream())
        .filter(
            release ->
                release.traits().provides().stream()
                    .anyMatch(service -> service.contract().equals(contract)))
        .map(PublishedVersion::of)
        .toList();
  }

  @Override
  public List<String> platforms(ComponentId component, Version version) {
    return log.release(component, version).map(Release::platforms).orElse(List.of());
  }
}
