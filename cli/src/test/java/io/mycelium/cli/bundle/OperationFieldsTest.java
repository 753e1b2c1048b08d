package io.mycelium.cli.bundle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mycelium.distribution.Digest;
import io.mycelium.distribution.bundle.BundleReader;
import io.mycelium.distribution.bundle.ComponentSignatureVerifier;
import io.mycelium.distribution.bundle.Manifest;
import io.mycelium.distribution.bundle.OperationSpec;
import io.mycelium.distribution.bundle.ProgramTree;
import io.mycelium.distribution.trust.SigningKey;
import io.mycelium.fleet.operator.RefusedException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class OperationFieldsTest {
  private static final String SOURCES = "command: [sh, a.sh], sources: [./a.sh, lib/]";

  private final Path temp;
  private final Path folder;

  OperationFieldsTest(@TempDir Path temp) throws IOException {
    this.temp = temp;
    this.folder = temp.resolve("program");
    Files.createDirectories(folder.resolve("lib"));
    for (String name : List.of("a.sh", "b.sh", "lib/x", "library")) {
      Files.writeString(folder.resolve(name), name);
    }
    assertThat(folder.resolve("a.sh").toFile().setExecutable(true)).isTrue();
    Files.createSymbolicLink(folder.resolve("lib/link"), Path.of("../a.sh"));
  }

  private ProgramFolder read(String fields) throws IOException {
    Files.writeString(
        folder.resolve("component.yaml"), "component: a\noperations:\n  main: {" + fields + "}");
    return ProgramFolder.read(folder, null);
  }

  private Digest digest() throws IOException {
    try (ProgramFolder read = read(SOURCES)) {
      var program = Objects.requireNonNull(read.bundle().declaration().extras().program());
      return Objects.requireNonNull(program.specOf("main").sources()).digest();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"a.sh]", "-o$MYCELIUM_OUTPUTS]", "a.sh], health: {tcp: true}"})
  void fields_reachTheManifest_andANodeFindsTheSameDigest(String end) throws IOException {
    try (ProgramFolder read =
        read(
            "sources: [lib/, a.sh], memory: 4 GiB, workdir: scratch, outputs: ['*.bam', plots/], command: [sh, $MYCELIUM_CPUS, "
                + end)) {
      Path file = temp.resolve("a.bundle");
      var _ = read.bundle().sign(SigningKey.generate(new SecureRandom()), file);
      Path node = temp.resolve("node");
      for (Map.Entry<String, Path> entry : read.bundle().files().entrySet()) {
        Files.createDirectories(node.resolve(entry.getKey()).resolveSibling(""));
        Files.write(node.resolve(entry.getKey()), Files.readAllBytes(entry.getValue()));
      }
      try (BundleReader bundle = BundleReader.open(file)) {
        Manifest manifest = ComponentSignatureVerifier.claim(bundle.envelope());
        manifest.restoreIn(node, 0);
        List<String> paths = List.of("a.sh", "lib");
        var sources =
            new OperationSpec.Sources(paths, ProgramTree.unpackedIn(node).only(paths).digest());

        assertThat(manifest.declaration()).isEqualTo(read.bundle().declaration());
        assertThat(manifest.program().orElseThrow().specOf("main"))
            .isEqualTo(new OperationSpec(sources, 4L << 30, true, List.of("*.bam", "plots")));
        assertThat(manifest.program().orElseThrow().packed()).isEqualTo(end.startsWith("-o"));
        assertThat(manifest.needsSandbox()).isFalse();
        assertThat(read.notes()).isEmpty();
      }
    }
  }

  @Test
  void digest_followsContentsBitsLinksAndNames_ofTheSourcesOnly() throws IOException {
    Digest first = digest();
    Files.writeString(folder.resolve("b.sh"), "edited");
    Files.writeString(folder.resolve("library"), "edited");
    assertThat(digest()).isEqualTo(first);

    Files.writeString(folder.resolve("lib/x"), "lib/y");
    Digest edited = digest();
    assertThat(folder.resolve("lib/x").toFile().setExecutable(true)).isTrue();
    Digest executable = digest();
    Files.move(folder.resolve("lib/x"), folder.resolve("lib/y"));
    Digest renamed = digest();
    Files.delete(folder.resolve("lib/link"));
    Files.createSymbolicLink(folder.resolve("lib/link"), Path.of("y"));
    assertThat(List.of(first, edited, executable, renamed, digest())).doesNotHaveDuplicates();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          sources: [a.hs] | field 'operations.main.sources': 'a.hs' names no file of the release
          sources: ['*.sh'] | without wildcards
          sources: a.sh | expected a list like [align.sh, lib/]
          sources: [../a.sh] | is no path inside the folder
          sources: [lib] | the link 'lib/link' leads to 'a.sh', which is no source
          sources: [b.sh] | the command names 'a.sh'
          outputs: [/tmp/x] | is no path inside the folder
          outputs: ['[a'] | '[a' is no pattern
          memory: lots | field 'operations.main.memory': 'lots' is not like 64 MiB
          workdir: scratch | 'outputs: []'
          workdir: scrach | write 'workdir: scratch'
          """)
  void badField_isRefused(String field, String message) {
    assertThatThrownBy(() -> read("command: [./a.sh], " + field))
        .isInstanceOf(RefusedException.class)
        .hasMessageContainingAll("line 3", message);
  }

  @Test
  void command_thatNamesAHiddenFile_isRefused() {
    assertThatThrownBy(() -> read("command: [cat, b.sh], sources: []"))
        .hasMessageContaining("the command names 'b.sh', which it can't see");
  }

  @Test
  void scratch_withAnEmptyListOfOutputs_isAllowed() throws IOException {
    try (ProgramFolder read = read("command: [./a.sh], workdir: scratch, outputs: []")) {
      var program = Objects.requireNonNull(read.bundle().declaration().extras().program());
      assertThat(program.specOf("main")).isEqualTo(new OperationSpec(null, 0, true, List.of()));
    }
  }
}
