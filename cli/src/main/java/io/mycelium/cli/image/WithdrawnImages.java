package io.mycelium.cli.image;

import io.mycelium.api.ComponentId;
import io.mycelium.distribution.bundle.Chunk;
import io.mycelium.distribution.bundle.Image;
import io.mycelium.distribution.bundle.Layout;
import io.mycelium.distribution.bundle.Manifest;
import io.mycelium.distribution.bundle.PreparedBundle;
import io.mycelium.distribution.release.Release;
import io.mycelium.distribution.release.ReleaseLog;
import io.mycelium.distribution.release.ReleaseStatement;
import java.io.IOException;
import java.util.List;
import java.util.function.Predicate;

/** The bundles of an image's component that someone has stopped. A new version would undo that. */
record WithdrawnImages(List<Release> bundles) {
  /**
   * Leaves out releases that only lost their key, and development builds that were yanked, as each
   * is by the next. Neither says anything about the content.
   */
  static WithdrawnImages of(ReleaseLog log, ComponentId name, Predicate<Release> isDevelopment) {
    return new WithdrawnImages(
        log.releases(name).stream()
            .filter(
                release ->
                    release
                        .withdrawn()
                        .map(is -> log.entriesFrom(is.index(), 1).getFirst().statement())
                        .map(
                            statement ->
                                statement instanceof ReleaseStatement.Revoke
                                    || ((statement instanceof ReleaseStatement.Yank
                                            || statement instanceof ReleaseStatement.Publish)
                                        && !isDevelopment.test(release)))
                        .orElse(release.barredBy().isPresent()))
            .flatMap(Release::bundles)
            .toList());
  }

  boolean hasDigestOf(Image image) {
    return bundles.stream().map(is -> is.verified().manifest()).anyMatch(withDigestOf(image));
  }

  void refuseDigestOf(Image image) throws IOException {
    refuse(withDigestOf(image));
  }

  private static Predicate<Manifest> withDigestOf(Image image) {
    return manifest ->
        manifest.image().map(Image::digest).filter(image.digest()::equals).isPresent();
  }

  /** The digest of an index also changes with its labels and its other platforms. */
  void refuseFilesOf(PreparedBundle image) throws IOException {
    if (!bundles.isEmpty()) {
      List<Chunk> layers = layerChunks(image.layout());
      refuse(manifest -> layerChunks(manifest.layout()).equals(layers));
    }
  }

  /**
   * Leaves out the list of packages, which depends on the version of {@code publish}. The layers
   * are the first entries, and each is cut on its own.
   */
  static List<Chunk> layerChunks(Layout image) {
    long count =
        image.entries().stream()
            .filter(entry -> entry.path().startsWith(Image.LAYERS))
            .mapToLong(entry -> Math.ceilDiv(entry.lengthBytes(), image.chunkBytes()))
            .sum();
    return image.chunks().stream().limit(count).toList();
  }

  private void refuse(Predicate<Manifest> isSame) throws IOException {
    for (Release bundle : bundles) {
      Manifest manifest = bundle.verified().manifest();
      if (isSame.test(manifest)) {
        throw new IOException(
            "it is %s %s, which may not be used: %s. Name an image or a conda environment with other content; if the withdrawal was a mistake, rename the component"
                .formatted(
                    manifest.component(), manifest.version(), bundle.whyUnusable().orElseThrow()));
      }
    }
  }
}
