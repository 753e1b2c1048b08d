package io.mycelium.cli.image;

import io.mycelium.api.ComponentId;
import io.mycelium.api.Version;
import io.mycelium.api.VersionRange;
import io.mycelium.audit.replay.Sboms;
import io.mycelium.cli.client.FleetOptions;
import io.mycelium.cli.client.FleetReleases;
import io.mycelium.cli.keys.Statements;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.bundle.Declaration;
import io.mycelium.distribution.bundle.Dependency;
import io.mycelium.distribution.bundle.Image;
import io.mycelium.distribution.bundle.Manifest;
import io.mycelium.distribution.bundle.PreparedBundle;
import io.mycelium.distribution.release.LogExcerpt;
import io.mycelium.distribution.release.Release;
import io.mycelium.distribution.release.ReleaseLog;
import io.mycelium.distribution.source.SourceException;
import io.mycelium.distribution.trust.KeyId;
import io.mycelium.distribution.trust.VerificationException;
import io.mycelium.fleet.operator.ProgramVersion;
import io.mycelium.fleet.operator.RefusedException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Gives the images of a program their releases.
 *
 * @param key the key that signs the program; releases of others are never reused
 * @param isDevelopment whether a release is a build of {@code dev}
 * @param status receives the current step
 * @param notes receives what the author should know afterwards
 */
public record ImageReleases(
    FleetOptions fleet,
    KeyId key,
    Predicate<Release> isDevelopment,
    Consumer<String> status,
    Consumer<String> notes) {
  private static final Dependency UNPACKER =
      new Dependency(new ComponentId("image-tools"), VersionRange.parse("[0.1.0,1.0.0)"));
  private static final Version FIRST_VERSION = Version.parse("0.1.0");

  /** Signs and publishes a bundle, and returns the version that it has chosen. */
  @FunctionalInterface
  public interface Publisher {
    Version publish(PreparedBundle image) throws IOException;
  }

  /** Publishes the images that the fleet lacks, and returns the program that depends on them. */
  public PreparedBundle attach(
      PreparedBundle program, List<ImageSource> sources, Publisher publisher) throws IOException {
    List<Dependency> images = new ArrayList<>();
    Declaration activated = program.declaration();
    for (ImageSource source : sources) {
      FleetReleases releases = new FleetReleases(fleet, status);
      Declaration declared = program.declaration();
      ComponentId name = source.image().componentFor(declared.component());
      ReleaseLog log =
          Statements.about(fleet, LogExcerpt.all(name), LogExcerpt.all(UNPACKER.component()));
      requireUnpacker(log);
      Optional<Release> newest =
          signedBy(key, log.releases(name)).reversed().stream()
              .findFirst()
              .flatMap(is -> is.bundleFor(declared.platform()));
      Optional<Digest> before =
          newest.flatMap(is -> is.verified().manifest().image()).map(Image::digest);
      boolean same = before.equals(Optional.of(source.image().digest()));
      WithdrawnImages withdrawn = WithdrawnImages.of(log, name, isDevelopment);
      Optional<String> outdated =
          same
              ? whyOutdated(newest.orElseThrow().verified().manifest(), source.image())
              : Optional.empty();
      outdated.ifPresent(why -> notes.accept("%s needs a new version: %s".formatted(name, why)));
      Optional<Release> reused =
          newest.filter(
              is ->
                  same
                      && outdated.isEmpty()
                      && is.isUsable()
                      && !withdrawn.hasDigestOf(source.image())
                      && is.declaration().retention().equals(declared.retention())
                      && releases.has(is, _ -> {}));
      Declaration image =
          reused.isPresent()
              ? reused.get().declaration()
              : publish(declared, source, withdrawn, publisher);
      notes.accept(
          "%s %s %s %s%s"
              .formatted(
                  name,
                  image.version(),
                  reused.isPresent() ? "already has" : "has",
                  source.image(),
                  before
                      .filter(_ -> !same)
                      .map(old -> "; before, it was sha256:" + old.shortForm())
                      .orElse("")));
      images.add(new Dependency(name, VersionRange.exactly(image.version())));
      activated = withVariablesOf(image, activated, sources);
    }
    return new PreparedBundle(
        activated.withDependencies(images), program.files(), program.counted());
  }

  /** The release of an environment keeps the variables of its activation as its {@code env}. */
  private static Declaration withVariablesOf(
      Declaration image, Declaration program, List<ImageSource> sources) {
    Map<String, String> inherited = new HashMap<>();
    sources.forEach(source -> inherited.putAll(source.env()));
    try {
      return program.withEnv(Activation.appliedTo(env(program), env(image), inherited));
    } catch (VerificationException e) {
      throw new RefusedException(
          "'env' and the activation do not fit together: %s; shorten 'env', or write %s"
              .formatted(e.getMessage(), CondaEnvironment.NO_ACTIVATION),
          e);
    }
  }

  private static Map<String, String> env(Declaration declared) {
    return Objects.requireNonNull(declared.extras().program()).env();
  }

  /** Why a release that has the digest of an image can't be reused for it. */
  static Optional<String> whyOutdated(Manifest release, Image wanted) {
    if (Sboms.searchedIn(release).isEmpty()) {
      return Optional.of(
          wanted.conda()
              ? "Mycelium 0.3.0 built it, so its post-link scripts may have failed"
              : "Mycelium 0.3.0 did not list its jars and npm packages");
    }
    return wanted.conda() && !release.image().equals(Optional.of(wanted))
        ? Optional.of(
            "the lock's name, '%s' or the activation has changed"
                .formatted(CondaEnvironment.SKIP_FIELD))
        : Optional.empty();
  }

  /** The releases of which a key has signed every bundle. */
  public static List<Release> signedBy(KeyId key, List<Release> releases) {
    return releases.stream()
        .filter(
            release -> release.bundles().allMatch(is -> is.publication().signers().contains(key)))
        .toList();
  }

  private Declaration publish(
      Declaration program, ImageSource source, WithdrawnImages withdrawn, Publisher publisher) {
    try (WorkFolder work = new WorkFolder()) {
      withdrawn.refuseDigestOf(source.image());
      Optional<List<ImageSource.Layer>> copied =
          source.image().conda()
              ? copy(source.image(), program.platform(), work.path())
              : Optional.empty();
      List<ImageSource.Layer> layers =
          copied.isPresent() ? copied.get() : source.layers(work.path(), status, notes);
      Map<String, String> variables = source.activate(layers, status, notes);
      ImageContent content = new ImageContent(layers, work.path(), status);
      content.addEnv(source.env(), work.path());
      PreparedBundle image =
          new PreparedBundle(
              program
                  .ofImage(source.image(), FIRST_VERSION, content.size(), UNPACKER)
                  .withEnv(variables),
              content.files());
      withdrawn.refuseFilesOf(image);
      return image.declaration().withVersion(publisher.publish(image));
    } catch (IOException | SourceException e) {
      throw new RefusedException(
          "%s can't be published: %s"
              .formatted(
                  source.image().source(),
                  e instanceof IOException io ? RefusedException.reason(io) : e.getMessage()),
          e);
    }
  }

  /** The layers of an earlier build of a lock, if the fleet has one that this client may read. */
  private Optional<List<ImageSource.Layer>> copy(Image wanted, String platform, Path work) {
    FleetReleases releases = new FleetReleases(fleet, status);
    for (Release build :
        new EarlierBuilds(releases.log(), key, isDevelopment).of(wanted, platform)) {
      String name = build.component() + " " + build.version();
      Path folder = work.resolve("copy");
      try {
        releases.extract(build, folder);
      } catch (RefusedException e) {
        notes.accept("note: the build in %s is not used: %s".formatted(name, e.getMessage()));
        continue;
      }
      notes.accept("%s has this lock, so it is not built again".formatted(name));
      return Optional.of(
          build.verified().manifest().entries().stream()
              .filter(entry -> entry.path().startsWith(Image.LAYERS))
              .map(entry -> new ImageSource.Layer(folder.resolve(entry.path()), null))
              .toList());
    }
    return Optional.empty();
  }

  private static void requireUnpacker(ReleaseLog log) {
    if (log.releases(UNPACKER.component()).stream()
        .noneMatch(is -> is.isUsable() && UNPACKER.range().contains(is.declaration().version()))) {
      throw new RefusedException(
          "the fleet lacks the component %1$s, which unpacks images and conda environments: where the root key is, run 'mycelium release install-bundled %1$s'. That needs the package mycelium-components, or components-%2$s.tar.gz unpacked into the installation"
              .formatted(UNPACKER.component(), ProgramVersion.CURRENT));
    }
  }
}
