package io.mycelium.cli.bundle;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.audit.views.VersionGate;
import io.mycelium.distribution.bundle.BundleReader;
import io.mycelium.distribution.bundle.ComponentSignatureVerifier;
import io.mycelium.distribution.bundle.PreparedBundle;
import io.mycelium.distribution.release.ReleaseStatement;
import io.mycelium.distribution.release.SignedStatement;
import io.mycelium.distribution.trust.SigningKey;
import io.mycelium.fleet.api.NodeNames;
import io.mycelium.fleet.api.Resource;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The bundle of a program is held back until every node can read it. */
final class ProgramVersionsTest {
  @Test
  void program_needsTheVersionThatReadsIt(@TempDir Path temp) throws IOException {
    VersionGate gate = gateWithNodeAt("0.1.0");
    Files.writeString(
        temp.resolve("component.yaml"), "{component: a, operations: {a: {command: [sh]}}}");

    assertThat(
            gate.refusal(publication(temp, ProgramFolder.read(temp, null).bundle()))
                .orElseThrow()
                .message())
        .contains("needs version 0.2.0", "node-2");
  }

  @Test
  void packedProgram_needsTheVersionThatReadsIt(@TempDir Path temp) throws IOException {
    VersionGate gate = gateWithNodeAt("0.2.0");
    Path folder = Files.createDirectory(temp.resolve("program"));
    Files.writeString(
        folder.resolve("component.yaml"), "{component: a, operations: {a: {command: [sh]}}}");
    assertThat(gate.refusal(publication(temp, ProgramFolder.read(folder, null).bundle())))
        .isEmpty();
    Files.writeString(folder.resolve("é"), "");

    try (ProgramFolder packed = ProgramFolder.read(folder, null)) {
      assertThat(gate.refusal(publication(temp, packed.bundle())).orElseThrow().message())
          .contains("needs version 0.3.0", "node-2");
    }
  }

  @Test
  void programWithAFolder_needsTheVersionThatReadsIt(@TempDir Path temp) throws IOException {
    VersionGate gate = gateWithNodeAt("0.2.0");
    Files.writeString(
        temp.resolve("component.yaml"),
        "{component: a, folders: [b], operations: {a: {command: [sh]}}}");

    assertThat(
            gate.refusal(publication(temp, ProgramFolder.read(temp, null).bundle()))
                .orElseThrow()
                .message())
        .contains("needs version 0.3.0");
  }

  private static VersionGate gateWithNodeAt(String version) {
    Resource node = new Resource("b", Map.of("state", "up", "version", version));
    return new VersionGate(() -> List.of(node), () -> new NodeNames(Map.of("b", "node-2")));
  }

  private static byte[] publication(Path temp, PreparedBundle prepared) throws IOException {
    SigningKey key = SigningKey.generate(new SecureRandom());
    Path file = temp.resolve("a.bundle");
    var _ = prepared.sign(key, file);
    try (BundleReader bundle = BundleReader.open(file)) {
      var manifest = ComponentSignatureVerifier.verify(bundle.envelope(), key.publicKeys());
      return SignedStatement.sign(ReleaseStatement.Publish.of(manifest), key.id(), key).cose();
    }
  }
}
