package io.mycelium.node.problem;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.api.ComponentId;
import io.mycelium.api.Version;
import io.mycelium.api.VersionRange;
import io.mycelium.audit.replay.Sboms;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.bundle.BundleReader;
import io.mycelium.distribution.bundle.BundleWriter;
import io.mycelium.distribution.bundle.ComponentSignatureVerifier;
import io.mycelium.distribution.bundle.Declaration;
import io.mycelium.distribution.bundle.Dependency;
import io.mycelium.distribution.bundle.Image;
import io.mycelium.distribution.bundle.PreparedBundle;
import io.mycelium.distribution.bundle.Program;
import io.mycelium.distribution.bundle.Unpacked;
import io.mycelium.distribution.release.AppendResult;
import io.mycelium.distribution.release.ReleaseLog;
import io.mycelium.distribution.release.ReleaseStatement;
import io.mycelium.distribution.release.SignedStatement;
import io.mycelium.distribution.trust.NamePattern;
import io.mycelium.distribution.trust.SigningKey;
import io.mycelium.distribution.trust.TrustView;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class EnvironmentProblemsTest {
  private final SigningKey root = SigningKey.generate(new SecureRandom());
  private final SigningKey key = SigningKey.generate(new SecureRandom());
  private final Path temp;
  private ReleaseLog log = ReleaseLog.rootedIn(root.publicKeys());

  EnvironmentProblemsTest(@TempDir Path temp) {
    this.temp = temp;
  }

  @Test
  void olderEnvironment_isListed_untilItsProgramIsPublishedAgain() throws IOException {
    append(new ReleaseStatement.Delegate(NamePattern.ALL, key.publicKeys()), root);
    publish("boxed", "1.0.0", false, "layer/001");
    publish("app", "1.0.0", true, "layer/001");
    assertThat(EnvironmentProblems.of(log))
        .map(finding -> finding.problem().id())
        .containsExactly("environment-unchecked:program/app");

    publish("app", "1.0.1", true, Sboms.SEARCHED_FOLDER + "conda");
    assertThat(EnvironmentProblems.of(log)).isEmpty();
  }

  private void publish(String name, String number, boolean conda, String entry) throws IOException {
    Version version = Version.parse(number);
    Path file = Files.writeString(temp.resolve("file"), name + number);
    Program main =
        new Program(
            Map.of("main", new Program.Operation(List.of("a"))),
            Map.of(),
            false,
            Set.of(),
            Map.of());
    Declaration program =
        Declaration.ofProgram(new ComponentId(name), version, "linux-x86_64", 0, Map.of(), main);
    Declaration image =
        program.ofImage(
            new Image("lock", Digest.of(new byte[0]), conda),
            version,
            new Unpacked(1, 1),
            new Dependency(new ComponentId("tools"), VersionRange.ANY));
    publish(new PreparedBundle(image, Map.of(entry, file)));
    publish(
        new PreparedBundle(program, Map.of("a", file))
            .withDependencies(
                List.of(new Dependency(image.component(), VersionRange.exactly(version)))));
  }

  private void publish(PreparedBundle bundle) throws IOException {
    Path file = temp.resolve(log.lastIndex() + ".bundle");
    BundleWriter.write(bundle.declaration(), bundle.files(), key, file);
    try (BundleReader reader = BundleReader.open(file)) {
      TrustView trust = TrustView.of(NamePattern.ALL, key.publicKeys());
      append(
          ReleaseStatement.Publish.of(ComponentSignatureVerifier.verify(reader.envelope(), trust)),
          key);
    }
  }

  private void append(ReleaseStatement statement, SigningKey signer) {
    log =
        ((AppendResult.Appended)
                log.append(SignedStatement.sign(statement, log.firstKey().id(), signer)))
            .log();
  }
}
