package io.mycelium.node.problem;

import io.mycelium.audit.replay.Sboms;
import io.mycelium.distribution.bundle.Image;
import io.mycelium.distribution.bundle.Manifest;
import io.mycelium.distribution.release.Release;
import io.mycelium.distribution.release.ReleaseLog;
import io.mycelium.fleet.api.ProblemCode;
import java.util.List;
import java.util.stream.Stream;

/** Finds the conda environments that 0.3.0 built, which ignored failed post-link scripts. */
public final class EnvironmentProblems {
  private EnvironmentProblems() {}

  /** One problem for each program whose newest usable release has such an environment. Blocks. */
  public static List<Finding> of(ReleaseLog log) {
    return log.components().stream()
        .flatMap(component -> log.newestFirst(component).filter(Release::isUsable).limit(1))
        .filter(program -> imagesOf(program, log).anyMatch(EnvironmentProblems::isUnchecked))
        .map(EnvironmentProblems::finding)
        .toList();
  }

  private static Stream<Release> imagesOf(Release program, ReleaseLog log) {
    return program
        .bundles()
        .flatMap(bundle -> bundle.traits().dependencies().stream())
        .flatMap(
            needed ->
                log.newestFirst(needed.component())
                    .filter(release -> needed.range().contains(release.version())))
        .filter(release -> release.traits().image())
        .flatMap(Release::bundles);
  }

  private static boolean isUnchecked(Release image) {
    Manifest manifest = image.verified().manifest();
    return manifest.image().filter(Image::conda).isPresent()
        && Sboms.searchedIn(manifest).isEmpty();
  }

  private static Finding finding(Release program) {
    return Finding.of(
            ProblemCode.ENVIRONMENT_UNCHECKED,
            "program/" + program.component(),
            "Mycelium 0.3.0 built the conda environment of version %s, so post-link scripts may have failed unnoticed"
                .formatted(program.version()),
            "run 'mycelium publish' for its folder again, and move pins and fixed versions to the new release")
        .of(program.component());
  }
}
