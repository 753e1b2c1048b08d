package io.mycelium.cli.image;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.api.ComponentId;
import io.mycelium.api.VersionRange;
import io.mycelium.cli.base.RegistryOptions;
import io.mycelium.cli.bundle.ProgramFolder;
import io.mycelium.distribution.bundle.Declaration;
import io.mycelium.distribution.bundle.Dependency;
import io.mycelium.distribution.bundle.Image;
import io.mycelium.distribution.bundle.Manifest;
import io.mycelium.distribution.bundle.PreparedBundle;
import io.mycelium.distribution.trust.KeyId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ImageReleasesTest {
  private final Path temp;

  ImageReleasesTest(@TempDir Path temp) {
    this.temp = temp;
  }

  @Test
  void environment_isBuiltAgain_afterAnOlderVersion_orWithOtherSkippedScripts() throws IOException {
    Manifest current = release("", "a", false);
    Image wanted = current.image().orElseThrow();

    assertThat(ImageReleases.whyOutdated(current, wanted)).isEmpty();
    assertThat(ImageReleases.whyOutdated(release("", "a", true), wanted).orElseThrow())
        .contains("0.3.0", "post-link");
    assertThat(ImageReleases.whyOutdated(release("skip-post-link: [a]", "a", false), wanted))
        .isPresent();
  }

  @Test
  void environment_thatTheLastVersionPublished_isActivatedAnew() throws IOException {
    Image wanted = release("", "a", false).image().orElseThrow();
    Manifest plain = release("activate: false", "a", false);

    assertThat(plain.image().orElseThrow().source()).isEqualTo("a.lock");
    assertThat(ImageReleases.whyOutdated(plain, wanted).orElseThrow()).contains("activation");
    assertThat(wanted.source()).isNotEqualTo("a.lock with activation");
  }

  @Test
  void withdrawnLayers_areRecognized_whicheverVersionPublishedThem() throws IOException {
    assertThat(WithdrawnImages.layerChunks(release("", "a", true).layout()))
        .isEqualTo(WithdrawnImages.layerChunks(release("", "a", false).layout()))
        .isNotEqualTo(WithdrawnImages.layerChunks(release("", "b", false).layout()));
  }

  private Manifest release(String field, String fileInLayer, boolean older) throws IOException {
    Files.writeString(temp.resolve("a.lock"), "@EXPLICIT\nfile:///c/noarch/a-1-0.conda");
    Files.writeString(
        temp.resolve("component.yaml"),
        "component: a\nconda: a.lock\noperations: {main: {command: [a]}}\n" + field);
    Path layer = Files.write(temp.resolve("layer"), LayerFuzz.tar(fileInLayer));
    var content = new ImageContent(List.of(new ImageSource.Layer(layer, null)), temp, _ -> {});
    Map<String, Path> files = new TreeMap<>(content.files());
    if (older) {
      files.keySet().removeIf(path -> !path.startsWith(Image.LAYERS));
    }
    var access = new ProgramFolder.ImageAccess(new RegistryOptions(), _ -> {});
    try (ProgramFolder read = ProgramFolder.read(temp, null, access)) {
      Image image = read.images().getFirst().image();
      Dependency tools = new Dependency(new ComponentId("tools"), VersionRange.ANY);
      Declaration declared =
          read.bundle()
              .declaration()
              .ofImage(image, ProgramFolder.FIRST_VERSION, content.size(), tools);
      return new Manifest(
          declared, KeyId.of(image.digest()), new PreparedBundle(declared, files).layout());
    }
  }
}
