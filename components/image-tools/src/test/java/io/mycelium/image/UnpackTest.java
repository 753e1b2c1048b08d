package io.mycelium.image;

import static io.mycelium.image.Layers.gzipped;
import static io.mycelium.image.Layers.tar;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Unpacks layers in the notation of {@link Layers}. */
final class UnpackTest {
  private final Path temp;

  UnpackTest(@TempDir Path temp) {
    this.temp = temp;
  }

  @ParameterizedTest
  @CsvSource({
    "a/x=1 b=2; .wh.a, b=2",
    "a/x=1; a/y=2 a/.wh..wh..opq, a/ a/y=2",
    "a/x=1; a/.wh..wh..opq a/y=2, a/ a/y=2",
    "a/b/x=1; a/b/y=2 .wh.a, a/ a/b/ a/b/y=2",
    "a=1; a=2 .wh.a, a=2",
    "a=1 b+a; a=2, a=2 b=1",
    "a/x=1; a=2, a=2",
    "a=1 b=2; d! b+d c+b; e+d, a=1",
    "a=1 a+a, a=1",
    "b/ a>b; a/ a/x=1, a/ a/x=1 b/",
    "a>../../b a/x=1, a>../../b b/ b/x=1",
    "b/x=1 a>/b; a/.wh.x, a>/b b/",
    "b/x=1 a>b; .wh.a, b/ b/x=1",
    "ü/ä=1 ü/ö=2; ü/é=3 ü/.wh.ä ü/.wh.é, ü/ ü/é=3 ü/ö=2"
  })
  void layers_giveTheirTree(String layers, String tree) throws IOException {
    assertThat(listing(unpack(layers), false)).containsExactlyInAnyOrder(tree.split(" ", -1));
  }

  @ParameterizedTest
  @CsvSource({
    "../x=1, is not allowed",
    "a+../x, is not allowed",
    "a+b, no file of the image",
    "a>a a/x=1, 40 links",
    "a=1 a/x=2, is no folder",
    "a/.wh..., names no file"
  })
  void badLayers_areRefused(String layers, String reason) {
    assertThatThrownBy(() -> unpack(layers)).hasMessageContainingAll("layer 1", reason);
  }

  @Test
  void linksThatLeadOut_changeNothingThere() throws IOException {
    Path outside = Files.createDirectory(temp.resolve("outside"));
    Files.writeString(outside.resolve("kept"), "1");
    var _ =
        unpack(
            "a>%1$s b>../outside c>%1$s/kept; a/x=2 b/kept=2 c=2 a/.wh.kept b/.wh..wh..opq"
                .formatted(outside));
    assertThatThrownBy(() -> unpack("a>%s b+a/kept".formatted(outside)))
        .isInstanceOf(IOException.class);
    assertThat(listing(outside, false)).containsExactly("kept=1");
  }

  @Test
  void layers_beyondTheSignedSizeOrCutOff_areRefused() throws IOException {
    Path layer = gzipped(tar(temp, "a=12 b=34"));
    Path tree = Files.createTempDirectory(temp, "tree");
    assertThatThrownBy(() -> Unpack.unpack(List.of(layer), tree, 3, 2))
        .hasMessageContaining("3 bytes");
    assertThatThrownBy(() -> Unpack.unpack(List.of(layer), tree, 4, 1))
        .hasMessageContaining("1 entries");
    Path unpadded = tar(temp, "a=12");
    Files.write(unpadded, Arrays.copyOf(Files.readAllBytes(unpadded), 514));
    Unpack.unpack(List.of(gzipped(unpadded)), tree, 2, 1);
    Files.write(layer, Arrays.copyOf(Files.readAllBytes(layer), 60));
    assertThatThrownBy(() -> Unpack.unpack(List.of(layer), tree, 4, 2))
        .isInstanceOf(IOException.class);
  }

  @Test
  @Tag("images")
  void randomLayers_giveTheTreeOfUmoci() throws Exception {
    long first = Long.getLong("images.seed", 1);
    int compared = 0;
    for (long seed = first; seed < first + 150; seed++) {
      SplittableRandom random = new SplittableRandom(seed);
      String layers =
          Stream.generate(
                  () ->
                      Stream.generate(() -> entry(random))
                          .limit(6)
                          .collect(Collectors.joining(" ")))
              .limit(3)
              .collect(Collectors.joining("; ", "h=0 ", ""));
      String image = temp.resolve("layout-" + seed) + ":x";
      assertThat(umoci("init", "--layout", "layout-" + seed) && umoci("new", "--image", image))
          .isTrue();
      for (String layer : layers.split("; ", -1)) {
        assertThat(umoci("raw", "add-layer", "--image", image, tar(temp, layer).toString()))
            .isTrue();
      }
      if (umoci("unpack", "--rootless", "--image", image, "theirs-" + seed)) {
        compared++;
        assertThat(listing(unpack(layers), true))
            .as("seed %d: %s", seed, layers)
            .containsExactlyInAnyOrderElementsOf(
                listing(temp.resolve("theirs-" + seed, "rootfs"), true));
      }
    }
    assertThat(compared).isGreaterThan(75);
  }

  @ParameterizedTest
  @Tag("images")
  @ValueSource(strings = {"0.0", "0.1", "1.0"})
  void sparseFile_withALongName_getsItsContent(String version) throws Exception {
    String name = "n".repeat(120);
    String script =
        "for at in $(seq 30); do echo x | dd of=$0 bs=64k seek=$at status=none; done; tar -S -H posix --sparse-version=$1 -czf layer $0";
    assertThat(
            new ProcessBuilder("sh", "-ec", script, name, version)
                .directory(temp.toFile())
                .start()
                .waitFor())
        .isZero();
    Path tree = Files.createTempDirectory(temp, "tree");
    Unpack.unpack(List.of(temp.resolve("layer")), tree, Files.size(temp.resolve(name)), 1);
    assertThat(tree.resolve(name)).hasSameBinaryContentAs(temp.resolve(name));
  }

  private static String entry(SplittableRandom random) {
    String folder = List.of("", "a/", "b/", "a/b/", "l/").get(random.nextInt(5));
    String name = List.of("x", "y", "ü").get(random.nextInt(3));
    return switch (random.nextInt(9)) {
      case 0 -> folder + name + "/";
      case 1 -> folder + ".wh." + name;
      case 2 -> folder + (folder.isEmpty() ? ".wh.a" : ".wh..wh..opq");
      case 3 -> "l>" + List.of("a", "/b", "../../a/b").get(random.nextInt(3));
      case 4 -> folder + name + "+h";
      case 5 -> folder + name + ">/h";
      default -> folder + name + "=" + random.nextInt(100);
    };
  }

  private boolean umoci(String... words) throws IOException, InterruptedException {
    return new ProcessBuilder(Stream.concat(Stream.of("umoci"), Stream.of(words)).toList())
            .directory(temp.toFile())
            .redirectError(ProcessBuilder.Redirect.DISCARD)
            .start()
            .waitFor()
        == 0;
  }

  private Path unpack(String layers) throws IOException {
    Path tree = Files.createTempDirectory(temp, "tree");
    Unpack.unpack(Layers.of(temp, layers), tree, 1_000, layers.split(" ", -1).length);
    return tree;
  }

  private static List<String> listing(Path tree, boolean withAttributes) throws IOException {
    List<String> words = new ArrayList<>();
    try (Stream<Path> all = Files.walk(tree)) {
      for (Path path : all.skip(1).toList()) {
        String name = tree.toUri().relativize(path.toUri()).getPath().replaceFirst("/$", "");
        if (Files.isSymbolicLink(path)) {
          words.add(name + ">" + Files.readSymbolicLink(path));
        } else if (Files.isDirectory(path)) {
          words.add(name + "/");
        } else {
          words.add(
              name
                  + "="
                  + Files.readString(path)
                  + (withAttributes
                      ? List.of(
                          Files.isExecutable(path),
                          Files.getLastModifiedTime(path),
                          Files.getAttribute(path, "unix:nlink"))
                      : ""));
        }
      }
    }
    return words;
  }
}
