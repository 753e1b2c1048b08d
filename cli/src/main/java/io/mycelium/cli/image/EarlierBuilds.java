package io.mycelium.cli.image;

import io.mycelium.audit.replay.Sboms;
import io.mycelium.distribution.bundle.Chunk;
import io.mycelium.distribution.bundle.Image;
import io.mycelium.distribution.bundle.Manifest;
import io.mycelium.distribution.release.Release;
import io.mycelium.distribution.release.ReleaseLog;
import io.mycelium.distribution.trust.KeyId;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Finds the builds of a conda lock that a further release may copy, under any component's name.
 *
 * @param key only its builds count, since it will sign the copy
 * @param isDevelopment whether a release is a build of {@code dev}
 */
record EarlierBuilds(ReleaseLog log, KeyId key, Predicate<Release> isDevelopment) {
  /** The usable bundles, newest first, without those whose layers are withdrawn under any name. */
  List<Release> of(Image wanted, String platform) {
    var names = log.components().stream().filter(is -> is.value().endsWith(".conda")).toList();
    Set<List<Chunk>> withdrawn =
        names.stream()
            .flatMap(name -> WithdrawnImages.of(log, name, isDevelopment).bundles().stream())
            .map(EarlierBuilds::layers)
            .collect(Collectors.toSet());
    return names.stream()
        .flatMap(name -> ImageReleases.signedBy(key, log.releases(name)).stream())
        .filter(Release::isUsable)
        .flatMap(release -> release.bundleFor(platform).stream())
        .filter(bundle -> isBuildOf(bundle.verified().manifest(), wanted))
        .filter(bundle -> !withdrawn.contains(layers(bundle)))
        .sorted(Comparator.comparingLong(Release::index).reversed())
        .toList();
  }

  /** A build of 0.3.0 has no record of a search, and its post-link scripts may have failed. */
  private static boolean isBuildOf(Manifest release, Image wanted) {
    return !Sboms.searchedIn(release).isEmpty()
        && release.image().filter(built -> CondaEnvironment.sameFiles(built, wanted)).isPresent();
  }

  private static List<Chunk> layers(Release bundle) {
    return WithdrawnImages.layerChunks(bundle.verified().manifest().layout());
  }
}
