package io.mycelium.runtime.version;

import io.mycelium.api.ComponentId;
import io.mycelium.api.Version;
import io.mycelium.api.VersionRange;
import io.mycelium.distribution.bundle.Dependency;
import io.mycelium.distribution.bundle.Service;
import io.mycelium.distribution.release.Release;
import io.mycelium.distribution.release.Traits;
import java.util.List;

/**
 * The facts of a release that matter for choosing a version.
 *
 * @param component its name
 * @param version its version
 * @param logIndex its index in the release log
 * @param usable whether it was not yanked
 * @param api the versions of the component API that it runs on
 * @param dependencies the components that must be loaded before it
 * @param provides the services that it offers
 * @param requires the services that it needs from other components
 */
public record PublishedVersion(
    ComponentId component,
    Version version,
    long logIndex,
    boolean usable,
    VersionRange api,
    List<Dependency> dependencies,
    List<Service> provides,
    List<Service> requires,
    boolean revoked) {
  /** A version that is not revoked. */
  public PublishedVersion(
      ComponentId component,
      Version version,
      long logIndex,
      boolean usable,
      VersionRange api,
      List<Dependency> dependencies,
      List<Service> provides,
      List<Service> requires) {
    this(component, version, logIndex, usable, api, dependencies, provides, requires, false);
  }

  /** The word for a version that is not usable. */
  public String withdrawal() {
    return revoked ? "revoked" : "yanked";
  }

  /** Copies the lists. */
  public PublishedVersion {
    dependencies = List.copyOf(dependencies);
    provides = List.copyOf(provides);
    requires = List.copyOf(requires);
  }

  /** The facts of a release in the log. */
  static PublishedVersion of(Release release) {
    Traits traits = release.traits();
    return new PublishedVersion(
        release.component(),
        release.version(),
        release.index(),
        release.isUsable(),
        traits.api(),
        traits.dependencies(),
        traits.provides(),
        traits.requires(),
        release.isRevoked());
  }

  /** Whether it offers a version of the contract that is in the range. */
  public boolean offers(Service wanted) {
    return provides.stream().anyMatch(service -> service.satisfies(wanted));
  }

  @Override
  public String toString() {
    return component + " " + version;
  }
}
