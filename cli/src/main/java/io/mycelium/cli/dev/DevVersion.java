package io.mycelium.cli.dev;

import io.mycelium.api.Version;
import java.util.Collection;
import java.util.Comparator;

/** Chooses the version under which a build is published. */
final class DevVersion {
  private DevVersion() {}

  /** The project's numbers if they are above all published versions, else the next patch. */
  static Version next(Version project, Collection<Version> published) {
    Version wanted = new Version(project.major(), project.minor(), project.patch(), "");
    return published.stream()
        .max(Comparator.naturalOrder())
        .filter(highest -> highest.compareTo(wanted) >= 0)
        .map(highest -> new Version(highest.major(), highest.minor(), highest.patch() + 1, ""))
        .orElse(wanted);
  }
}
