package io.mycelium.cli.image;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.api.ComponentId;
import io.mycelium.api.Version;
import io.mycelium.audit.replay.BundleSboms;
import io.mycelium.audit.replay.Sboms;
import io.mycelium.distribution.bundle.BundleWriter;
import io.mycelium.distribution.bundle.Declaration;
import io.mycelium.distribution.bundle.Manifest;
import io.mycelium.distribution.bundle.PackWriter;
import io.mycelium.distribution.bundle.PreparedBundle;
import io.mycelium.distribution.bundle.Program;
import io.mycelium.distribution.bundle.ProgramTree;
import io.mycelium.distribution.trust.SigningKey;
import io.mycelium.machine.source.FleetSource;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class BundleSearchTest {
  private static final String LISTED = "pkg:npm/a@1";
  private final Path temp;
  private final Map<String, Path> files = new TreeMap<>();

  BundleSearchTest(@TempDir Path temp) {
    this.temp = temp;
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void libraries_includeThoseThatTheSbomOmits(boolean packed) throws IOException {
    Manifest bundle = publish(packed);

    assertThat(BundleSboms.inFolder(temp).libraries(bundle).orElseThrow())
        .containsExactlyInAnyOrder(
            LISTED,
            "pkg:npm/b@2",
            "pkg:maven/org.example/shaded@3",
            "pkg:maven/app@1",
            Sboms.COMPARED);
  }

  @Test
  void libraries_ofABundleWithAMissingChunk_areOnlyThoseListed() throws IOException {
    Manifest bundle = publish(true);
    BundleSboms source =
        new BundleSboms(
            (layout, index) ->
                index == 0 ? Optional.empty() : BundleSboms.chunkIn(temp, layout, index));

    assertThat(source.libraries(bundle).orElseThrow()).containsExactly(LISTED);
  }

  /** Leaves the SBOM as it is, like 0.3.0 and the Maven goal. */
  private Manifest publish(boolean packed) throws IOException {
    Files.writeString(
        add(Sboms.FILE),
        "{\"bomFormat\":\"CycloneDX\",\"components\":[{\"purl\":\"%s\"}]}".formatted(LISTED));
    Files.writeString(add("main.js"), "is not read");
    Files.writeString(add("node_modules/a/package.json"), "{\"name\":\"a\",\"version\":\"1\"}");
    Files.writeString(add("node_modules/b/package.json"), "{\"name\":\"b\",\"version\":\"2\"}");
    try (ZipOutputStream jar = new ZipOutputStream(Files.newOutputStream(add("lib/app-1.jar")))) {
      jar.setLevel(0);
      jar.putNextEntry(new ZipEntry("longer-than-a-chunk"));
      jar.write(new byte[5 << 20]);
      jar.putNextEntry(new ZipEntry("META-INF/maven/org.example/shaded/pom.properties"));
      jar.write("version=3".getBytes(UTF_8));
    }
    Program program =
        new Program(
            Map.of("main", new Program.Operation(List.of("a"))),
            Map.of(),
            false,
            Set.of(),
            Map.of());
    Declaration declared =
        Declaration.ofProgram(
            new ComponentId("app"), Version.parse("1.0.0"), "linux-x86_64", 0, Map.of(), program);
    PreparedBundle prepared =
        packed
            ? PackWriter.pack(
                declared,
                new ProgramTree(files, Set.of(), Map.of("link", "main.js")),
                Set.of(Sboms.FILE),
                temp)
            : new PreparedBundle(declared, files);
    Path file = temp.resolve("written");
    Manifest bundle =
        BundleWriter.write(
            prepared.declaration(),
            prepared.files(),
            SigningKey.generate(new SecureRandom()),
            file);
    var _ = new FleetSource(temp).put(file, bundle.root());
    return bundle;
  }

  private Path add(String path) {
    return files.computeIfAbsent(path, _ -> temp.resolve(path.replace('/', '-')));
  }
}
