package io.mycelium.distribution.cache;

import io.mycelium.api.ComponentId;
import io.mycelium.api.Version;
import io.mycelium.distribution.bundle.Manifest;
import io.mycelium.distribution.bundle.Platform;
import io.mycelium.distribution.release.Release;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * A release that a cached content belongs to. Several releases, even of different components, may
 * have the same content.
 *
 * @param component the release's component
 * @param version the version under which this node holds it
 * @param retention how long its files stay after the last use
 * @param withdrawn whether it was yanked or revoked
 */
public record ContentRelease(
    ComponentId component, Version version, Duration retention, boolean withdrawn) {
  /** The release of a manifest. */
  public static ContentRelease of(Manifest manifest, boolean withdrawn) {
    return new ContentRelease(
        manifest.component(),
        manifest.declaration().versionOn(Platform.HERE),
        manifest.retention(),
        withdrawn);
  }

  /** The release of a bundle in the log. */
  public static ContentRelease of(Release bundle) {
    return new ContentRelease(
        bundle.component(),
        bundle.publication().versionOn(Platform.HERE),
        bundle.traits().retention(),
        bundle.withdrawn().isPresent());
  }

  /** The components of some releases. */
  static Set<ComponentId> components(List<ContentRelease> releases) {
    return releases.stream().map(ContentRelease::component).collect(Collectors.toUnmodifiableSet());
  }

  /** Component and version, as {@link Holding#name} has them. */
  public String name() {
    return component + "-" + version;
  }
}
