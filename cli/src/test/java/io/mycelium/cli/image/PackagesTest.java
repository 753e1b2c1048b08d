package io.mycelium.cli.image;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.cli.bundle.ProgramFolder;
import io.mycelium.fleet.api.Json;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The content of files is given as text with one character for each byte. */
final class PackagesTest {
  private static final String POM = "META-INF/maven/org.a/core/pom.properties";
  private static final String CORE = "groupId=org.a\r\nartifactId=core\r\nversion=2.1\r\n";
  private static final String UNIDENTIFIED = "pkg:generic/unidentified?file_name=";
  private final Path temp;

  PackagesTest(@TempDir Path temp) {
    this.temp = temp;
  }

  @Test
  void npm_isReadAtAnyDepth_unlessALaterLayerDeletesIt() throws IOException {
    assertThat(
            purls(
                file("node_modules/alias/package.json", "\u00ef\u00bb\u00bf" + npm("a")),
                file("node_modules/alias/node_modules/@s/b/package.json", npm("@s/b")),
                file("node_modules/alias/esm/package.json", "{\"type\":\"module\"}"),
                file("node_modules/alias/test/package.json", "{"),
                file("opt/yarn/package.json", npm("yarn")),
                file("node_modules/gone/package.json", npm("gone")),
                file("node_modules/.wh.gone", "")))
        .containsExactlyInAnyOrder("pkg:npm/a@1", "pkg:npm/%40s/b@1", "pkg:npm/yarn@1");
  }

  @Test
  void record_thatCannotBeRead_isNotLeftOut() throws IOException {
    assertThat(
            purls(
                file("node_modules/cut/package.json", "{\"na"),
                file("store/0a1b", npm("linked")),
                LayerFuzz.tar("node_modules/linked/package.json||1|store/0a1b"),
                LayerFuzz.tar("link.jar||2|store/0a1b"),
                file("cut.jar", zip(POM, CORE).substring(0, 60)),
                file("app.asar", ""),
                file("wheel_a-1.0-py3-none-any.whl", ""),
                file("a.egg-info", "")))
        .containsExactlyInAnyOrder(
            "pkg:npm/cut",
            "pkg:npm/linked",
            "pkg:pypi/wheel_a@1.0",
            UNIDENTIFIED + "link.jar&prefix=maven/",
            UNIDENTIFIED + "cut.jar&prefix=maven/",
            UNIDENTIFIED + "app.asar&prefix=npm/",
            UNIDENTIFIED + "a.egg-info&prefix=pypi/");
  }

  @Test
  void jars_areReadInsideOthers_alsoAfterALaunchScript() throws IOException {
    String application =
        zip(
            "BOOT-INF/classes/my/app/Main.class", "",
            "BOOT-INF/lib/renamed.jar", zip(POM, CORE, "org/a/A.class", ""),
            "BOOT-INF/lib/log-1.2-api-5.3.RELEASE.jar", zip("org/b/B.class", ""));
    assertThat(purls(file("app.war", "#!/bin/sh\n" + application)))
        .containsExactlyInAnyOrder(
            "pkg:maven/app",
            "pkg:maven/renamed",
            "pkg:maven/org.a/core@2.1",
            "pkg:maven/log@1.2-api-5.3.RELEASE",
            "pkg:maven/log-1.2-api@5.3.RELEASE");
  }

  @Test
  void classes_withoutCoordinates_areUnidentified() throws IOException {
    assertThat(
            purls(
                file("x.jar", zip("org/b/B.class", "")),
                file("core-2.1.jar", zip(POM, CORE, "org/a/A.class", "", "org/b/c/B.class", ""))))
        .containsExactlyInAnyOrder(
            "pkg:maven/x",
            "pkg:maven/org.a/core@2.1",
            UNIDENTIFIED + "x.jar&prefix=maven/",
            UNIDENTIFIED + "core-2.1.jar&prefix=maven/org.b");
  }

  @Test
  void jars_nestedTooDeeply_areUnidentified() throws IOException {
    String jar = zip(POM, CORE);
    for (int i = 0; i < 5; i++) {
      jar = zip("a.jar", jar);
    }
    assertThat(purls(file("a.jar", jar)))
        .anyMatch(purl -> purl.startsWith(UNIDENTIFIED))
        .noneMatch(purl -> purl.contains("core"));
  }

  @Test
  void sbomOfAProgram_gainsThePackagesOfItsFolder_inTheBundleOnly() throws IOException {
    String own = "{\"bomFormat\":\"CycloneDX\",\"components\":[{\"purl\":\"pkg:npm/a@1?x=y\"}]}";
    Path sbom = Files.writeString(temp.resolve("sbom.cdx.json"), own);
    Files.writeString(
        temp.resolve("component.yaml"), "component: a\noperations: {main: {command: [a]}}");
    install("a");
    try (ProgramFolder read = ProgramFolder.read(temp, null)) {
      assertThat(read.bundle().files().get("sbom.cdx.json")).hasContent(own);
      assertThat(read.notes()).isEmpty();
    }
    install("b");
    try (ProgramFolder read = ProgramFolder.read(temp, null)) {
      assertThat(purls(read.bundle().files())).containsExactly("pkg:npm/a@1?x=y", "pkg:npm/b@1");
      assertThat(read.notes()).singleElement().asString().contains("pkg:npm/b@1");
    }
    assertThat(sbom).hasContent(own);
    Files.writeString(sbom, own.substring(0, 40));
    try (ProgramFolder read = ProgramFolder.read(temp, null)) {
      assertThat(read.notes()).singleElement().asString().contains("CycloneDX", "undecided");
    }
  }

  private void install(String name) throws IOException {
    Path folder = Files.createDirectories(temp.resolve("node_modules", name));
    Files.writeString(folder.resolve("package.json"), npm(name));
  }

  private static String npm(String name) {
    return "{\"name\":\"%s\",\"version\":\"1\"}".formatted(name);
  }

  private List<String> purls(byte[]... archives) throws IOException {
    List<ImageSource.Layer> layers = new ArrayList<>();
    for (byte[] tar : archives) {
      layers.add(new ImageSource.Layer(Files.write(temp.resolve("in" + layers.size()), tar), null));
    }
    return purls(new ImageContent(layers, temp, _ -> {}).files());
  }

  private static List<String> purls(Map<String, Path> bundle) throws IOException {
    Path sbom = bundle.get("sbom.cdx.json");
    return sbom == null ? List.of() : Json.MAPPER.readTree(sbom.toFile()).findValuesAsText("purl");
  }

  /** A layer with one file. */
  private static byte[] file(String path, String content) {
    byte[] tar = LayerFuzz.tar(path + "||||||" + " ".repeat(content.length()));
    System.arraycopy(content.getBytes(ISO_8859_1), 0, tar, TarReader.BLOCK, content.length());
    return tar;
  }

  private static String zip(String... namesAndContents) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (ZipOutputStream zip = new ZipOutputStream(bytes)) {
      for (int i = 0; i < namesAndContents.length; i += 2) {
        zip.putNextEntry(new ZipEntry(namesAndContents[i]));
        zip.write(namesAndContents[i + 1].getBytes(ISO_8859_1));
      }
    }
    return bytes.toString(ISO_8859_1);
  }
}
