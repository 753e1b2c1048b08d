package io.mycelium.cli.image;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mycelium.cli.base.RegistryOptions;
import io.mycelium.cli.bundle.ProgramFolder;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.bundle.Manifest;
import io.mycelium.distribution.bundle.ManifestCodec;
import io.mycelium.distribution.bundle.Program;
import io.mycelium.distribution.trust.KeyId;
import io.mycelium.fleet.api.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ImageVariablesTest {
  private final Path temp;

  ImageVariablesTest(@TempDir Path temp) {
    this.temp = temp;
  }

  @Test
  void variable_thatNoProgramMayHave_isRefused_untilItIsSkipped() throws IOException {
    writeImage(Map.of("Env", List.of("A=1", "a.b=secret", "MYCELIUM_X=1")));

    assertThatThrownBy(() -> read(""))
        .hasMessageContainingAll("line 2", "'skip-env: [MYCELIUM_X, a.b]'")
        .hasMessageNotContaining("secret");
    try (ProgramFolder read = read("skip-env: [MYCELIUM_X, a.b]")) {
      assertThat(read.images().getFirst().env()).containsOnlyKeys("A");
    }
    assertThatThrownBy(() -> read("skip-env: [MYCELIUM_X, a.b, A]"))
        .hasMessageContainingAll("line 4", "'A'", "'env'");
  }

  @Test
  void volumes_areInTheManifest_unlessTheyAreScratchSpace() throws IOException {
    Object none = Map.of();
    writeImage(
        Map.of("Volumes", Map.of("data/", none, "/cache", none, "/tmp", none, "/a/..", none)));

    assertThatThrownBy(() -> read(""))
        .hasMessageContainingAll("line 2", "'/a/..'", "scratch-volumes");
    assertThatThrownBy(() -> read("scratch-volumes: [/cach]"))
        .hasMessageContainingAll("line 4", "'/cach'", "/cache");
    try (ProgramFolder read = read("scratch-volumes: [/cache, /a/..]")) {
      Manifest manifest =
          new Manifest(
              read.bundle().declaration(),
              KeyId.of(Digest.of(new byte[0])),
              read.bundle().layout());
      assertThat(ManifestCodec.decode(ManifestCodec.encode(manifest)).volumes())
          .containsExactly("/data");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"/data", "/data/db"})
  void command_whereTheImageWorksInAKeptVolume_needsAWorkdir(String workdir) throws IOException {
    writeImage(
        Map.of("Volumes", Map.of("/data", Map.of()), "WorkingDir", workdir, "Cmd", List.of("a")));

    assertThatThrownBy(() -> read(""))
        .hasMessageContainingAll(
            "line 3", "'workdir: " + workdir + "'", "'workdir: /mycelium/component'");
    assertThat(workdirs("command: [a], workdir: " + workdir, "")).containsExactly(workdir);
    assertThat(workdirs("command: [a], workdir: /mycelium/component", "")).isEmpty();
    assertThat(workdirs("command: [a], workdir: scratch, outputs: []", "")).isEmpty();
    assertThat(workdirs("command: [a]", "scratch-volumes: [/data]")).isEmpty();
    assertThat(workdirs("", "")).containsExactly(workdir);
  }

  @Test
  void command_whereTheImageWorksBesideItsVolume_needsNoWorkdir() throws IOException {
    writeImage(Map.of("Volumes", Map.of("/data", Map.of()), "WorkingDir", "/database"));

    assertThat(workdirs("command: [a]", "")).isEmpty();
  }

  private List<String> workdirs(String operation, String field) throws IOException {
    try (ProgramFolder read = read(operation, field)) {
      Program program = Objects.requireNonNull(read.bundle().declaration().extras().program());
      return List.copyOf(program.sandbox().workdirs().values());
    }
  }

  private ProgramFolder read(String field) throws IOException {
    return read("command: [a]", field);
  }

  private ProgramFolder read(String operation, String field) throws IOException {
    Files.writeString(
        temp.resolve("component.yaml"),
        "component: a\nimage: oci:image\noperations: {main: {%s}}\n%s".formatted(operation, field));
    return ProgramFolder.read(
        temp, "linux-aarch64", new ProgramFolder.ImageAccess(new RegistryOptions(), _ -> {}));
  }

  private void writeImage(Map<String, Object> defaults) throws IOException {
    Map<String, Object> config =
        Map.of(
            "os",
            "linux",
            "architecture",
            "arm64",
            "rootfs",
            Map.of("diff_ids", List.of("unread")),
            "config",
            defaults);
    Object manifest = blob(Map.of("config", blob(config), "layers", List.of(blob("unread"))));
    Files.writeString(
        temp.resolve("image/index.json"), Json.write(Map.of("manifests", List.of(manifest))));
  }

  private Map<String, Object> blob(Object content) throws IOException {
    byte[] bytes = Json.MAPPER.writeValueAsBytes(content);
    Path blobs = Files.createDirectories(temp.resolve("image/blobs/sha256"));
    Files.write(blobs.resolve(Digest.of(bytes).hex()), bytes);
    return Map.of("digest", "sha256:" + Digest.of(bytes), "size", bytes.length);
  }
}
