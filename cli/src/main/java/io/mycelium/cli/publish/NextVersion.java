package io.mycelium.cli.publish;

import io.mycelium.api.Version;
import io.mycelium.cli.image.ImageReleases;
import io.mycelium.distribution.bundle.Declaration;
import io.mycelium.distribution.bundle.Layout;
import io.mycelium.distribution.release.Release;
import io.mycelium.distribution.trust.KeyId;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;

/** Chooses the version under which a build is published. */
public final class NextVersion {
  private NextVersion() {}

  /** The project's numbers if they are above all published versions, else the next patch. */
  public static Version next(Version project, Collection<Version> published) {
    Version wanted = new Version(project.major(), project.minor(), project.patch(), "");
    return published.stream()
        .max(Comparator.naturalOrder())
        .filter(highest -> highest.compareTo(wanted) >= 0)
        .map(highest -> new Version(highest.major(), highest.minor(), highest.patch() + 1, ""))
        .orElse(wanted);
  }

  /** The version for an image. A further platform joins only a release of the same key. */
  static Version ofImage(
      Declaration image, Layout layout, KeyId publisher, List<Release> releases) {
    List<Release> own = ImageReleases.signedBy(publisher, releases);
    Version wanted = of(image, layout, publisher, own);
    return own.stream().anyMatch(is -> is.declaration().version().equals(wanted))
        ? wanted
        : next(wanted, releases.stream().map(is -> is.declaration().version()).toList());
  }

  /**
   * The version for a program that names none: the newest one, if that has this very bundle of this
   * key or can take it for a further platform; else the next patch.
   *
   * @param layout that of the program's content
   * @param releases the component's releases, oldest first
   */
  static Version of(Declaration program, Layout layout, KeyId publisher, List<Release> releases) {
    if (releases.isEmpty()) {
      return program.version();
    }
    Release newest = releases.getLast();
    Declaration joined = program.withVersion(newest.declaration().version());
    boolean unchanged =
        newest
            .bundles()
            .anyMatch(
                is ->
                    is.declaration().equals(joined)
                        && is.verified().manifest().layout().hasFilesOf(layout)
                        && is.verified().manifest().publisher().equals(publisher));
    boolean fits = newest.bundles().allMatch(is -> joined.conflictWith(is.declaration()).isEmpty());
    return newest.withdrawn().isEmpty() && (unchanged || fits)
        ? joined.version()
        : next(joined.version(), List.of(joined.version()));
  }
}
