package io.mycelium.runtime.version;

import io.mycelium.api.ComponentId;
import io.mycelium.api.Version;
import io.mycelium.api.VersionRange;
import io.mycelium.distribution.bundle.Declaration;
import io.mycelium.distribution.release.ReleaseLog;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** The versions that were published, as far as the release log is known. Answers from memory. */
public interface ComponentVersionRegistry {
  /** How many entries of the log are known. */
  long logIndex();

  /** All components of which anything was published, in one fixed order. */
  List<ComponentId> components();

  /** All versions of a component, yanked ones too, the oldest first. */
  List<PublishedVersion> versions(ComponentId component);

  /** All versions that offer a service of this contract, yanked ones too, in one fixed order. */
  List<PublishedVersion> providers(String contract);

  /** The highest version in the range that is not yanked. */
  default Optional<PublishedVersion> newest(ComponentId component, VersionRange range) {
    return versions(component).stream()
        .filter(PublishedVersion::usable)
        .filter(published -> range.contains(published.version()))
        .max(Comparator.comparing(PublishedVersion::version));
  }

  /**
   * The range of a new task. {@code *} contains no pre-release, so for a component that has only
   * ever had pre-releases it becomes the newest usable one.
   */
  default VersionRange rangeForTask(ComponentId component, VersionRange asked) {
    List<PublishedVersion> all = asked.equals(VersionRange.ANY) ? versions(component) : List.of();
    if (all.stream().anyMatch(published -> published.version().isRelease())) {
      return asked;
    }
    return all.stream()
        .filter(PublishedVersion::usable)
        .map(PublishedVersion::version)
        .max(Comparator.naturalOrder())
        .map(newest -> VersionRange.parse(newest.toString()))
        .orElse(asked);
  }

  /** One version, yanked or not. */
  default Optional<PublishedVersion> exactly(ComponentId component, Version version) {
    return versions(component).stream()
        .filter(published -> published.version().equals(version))
        .findFirst();
  }

  /** Whether a version was published and may not be used any more. */
  default boolean isTakenBack(ComponentId component, Version version) {
    return exactly(component, version).filter(published -> !published.usable()).isPresent();
  }

  /** The versions of a log that was verified here. */
  static ComponentVersionRegistry of(ReleaseLog log) {
    return of(log, log);
  }

  /**
   * The versions of the log that is in effect here. That log may be older than the verified one,
   * which may allow a barred version again, so a version counts as withdrawn only if both agree.
   */
  static ComponentVersionRegistry of(ReleaseLog used, ReleaseLog verified) {
    return new LogVersions(used, verified);
  }

  /** The platforms that a version has bundles for. */
  default List<String> platforms(ComponentId component, Version version) {
    return List.of(Declaration.ANY_PLATFORM);
  }
}
