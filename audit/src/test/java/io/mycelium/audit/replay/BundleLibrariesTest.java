package io.mycelium.audit.replay;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.api.ComponentId;
import io.mycelium.api.Version;
import io.mycelium.api.VersionRange;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.bundle.Declaration;
import io.mycelium.distribution.bundle.Dependency;
import io.mycelium.distribution.bundle.Image;
import io.mycelium.distribution.bundle.Manifest;
import io.mycelium.distribution.bundle.PreparedBundle;
import io.mycelium.distribution.bundle.Program;
import io.mycelium.distribution.bundle.Unpacked;
import io.mycelium.distribution.trust.KeyId;
import io.mycelium.fleet.routes.AuditApi.UnknownBundleFacts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class BundleLibrariesTest {
  private static final String DASH = "pkg:deb/debian/dash@1";
  private static final String LODASH = "pkg:npm/lodash@1";
  private final Map<Manifest, List<String>> published = new HashMap<>();
  private final Path temp;

  BundleLibrariesTest(@TempDir Path temp) {
    this.temp = temp;
  }

  @Test
  void olderImage_isKnownForNpm_onlyOnceItsOwnerHasPublishedItAgain() throws IOException {
    Manifest old = publish("app", "first", List.of(), DASH);
    var _ = publish("app", "second", Sboms.SEARCHED, DASH);
    var _ = publish("stranger", "first", Sboms.SEARCHED, DASH);
    assertThat(unknown(old).searched()).containsExactly("apk", "conda", "deb", "pypi");
    assertThat(unknown(old).reason()).contains("publish the image first");

    var _ = publish("app", "first", Sboms.SEARCHED, DASH, LODASH);
    assertThat(unknown(old).searched()).isEqualTo(Sboms.SEARCHED);
    assertThat(libraries().of(old)).containsExactly(DASH, LODASH);
  }

  @Test
  void image_withoutTheDatabaseOfADistribution_isUnknownForItsPackages() throws IOException {
    assertThat(unknown(publish("app", "first", Sboms.SEARCHED, LODASH)).searched())
        .containsExactly("conda", "maven", "npm", "pypi");
  }

  @Test
  void image_whoseSbomCannotBeRead_isUnknownForAllTypes() throws IOException {
    Manifest image = publish("app", "first", Sboms.SEARCHED, DASH);
    assertThat(
            new BundleLibraries(List.of(image), Sboms.NONE).unknown(image).orElseThrow().searched())
        .isEmpty();
  }

  @Test
  void bundle_isUnknown_untilItsSbomWasComparedWithItsFiles() throws IOException {
    Declaration declared =
        Declaration.of(new ComponentId("app"), Version.parse("1.0.0"), "a.A", "a");
    Map<String, Path> files = Map.of(Sboms.FILE, Files.writeString(temp.resolve("file"), "{}"));
    Manifest bundle =
        new Manifest(
            declared,
            KeyId.of(Digest.of(new byte[0])),
            new PreparedBundle(declared, files).layout());

    published.put(bundle, List.of(LODASH));
    assertThat(unknown(bundle).reason()).contains("not compared");

    published.put(bundle, List.of(LODASH, Sboms.COMPARED));
    assertThat(libraries().unknown(bundle)).isEmpty();
    assertThat(libraries().of(bundle)).containsExactly(LODASH);
  }

  private UnknownBundleFacts unknown(Manifest image) {
    return libraries().unknown(image).orElseThrow();
  }

  private BundleLibraries libraries() {
    return new BundleLibraries(
        List.copyOf(published.keySet()), bundle -> Optional.ofNullable(published.get(bundle)));
  }

  /** Each program has a key of its own. */
  private Manifest publish(String program, String image, List<String> searched, String... purls)
      throws IOException {
    Version version = new Version(0, 1, published.size(), "");
    Path file = Files.writeString(temp.resolve("file"), version.toString());
    Map<String, Path> files = new TreeMap<>(Map.of("layer/001", file, Sboms.FILE, file));
    searched.forEach(type -> files.put(Sboms.SEARCHED_FOLDER + type, file));
    Program main =
        new Program(
            Map.of("main", new Program.Operation(List.of("a"))),
            Map.of(),
            false,
            Set.of(),
            Map.of());
    Declaration declared =
        Declaration.ofProgram(new ComponentId(program), version, "linux-x86_64", 0, Map.of(), main)
            .ofImage(
                new Image(image, Digest.of(image.getBytes(UTF_8)), false),
                version,
                new Unpacked(1, 1),
                new Dependency(new ComponentId("tools"), VersionRange.ANY));
    KeyId key = KeyId.of(Digest.of(program.getBytes(UTF_8)));
    Manifest manifest = new Manifest(declared, key, new PreparedBundle(declared, files).layout());
    published.put(manifest, List.of(purls));
    return manifest;
  }
}
