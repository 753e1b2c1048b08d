package io.mycelium.distribution.bundle;

import static io.mycelium.distribution.trust.TestKeys.PUBLISHER;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mycelium.distribution.trust.GroupKey;
import io.mycelium.distribution.trust.NamePattern;
import io.mycelium.distribution.trust.TrustView;
import io.mycelium.distribution.trust.VerificationException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ConfidentialFilesTest {
  private static final SecureRandom RANDOM = new SecureRandom();
  private static final GroupKey EDGE = GroupKey.generate(RANDOM);
  private static final GroupKey LAB = GroupKey.generate(RANDOM);

  @TempDir private Path temp;
  private final Map<String, byte[]> plain =
      Map.of(
          "lib/hello.jar",
          "a secret recipe".getBytes(StandardCharsets.US_ASCII),
          "lib/hello.jar.plain",
          "another".getBytes(StandardCharsets.US_ASCII),
          "empty",
          new byte[0],
          "large",
          new byte[ConfidentialFiles.SEGMENT_BYTES + 1]);
  private Path folder = Path.of("");

  @SuppressWarnings("NullAway.Init")
  private Manifest manifest;

  @BeforeEach
  void bundleForTwoGroups() throws IOException {
    Map<String, Path> files = new HashMap<>();
    for (Map.Entry<String, byte[]> file : plain.entrySet()) {
      files.put(file.getKey(), Files.write(temp.resolve("plain" + files.size()), file.getValue()));
    }
    Path encrypted = Files.createDirectory(temp.resolve("encrypted"));
    Path bundle = temp.resolve("secret.bundle");
    BundleWriter.write(
        TestBundles.example(),
        ConfidentialFiles.encrypt(
            files, List.of(EDGE.publicKey(), LAB.publicKey()), encrypted, RANDOM),
        PUBLISHER,
        bundle);
    assertThat(new String(Files.readAllBytes(bundle), StandardCharsets.ISO_8859_1))
        .doesNotContain("a secret recipe");
    folder = temp.resolve("folder");
    try (BundleReader reader = BundleReader.open(bundle)) {
      VerifiedManifest verified =
          ComponentSignatureVerifier.verify(
              reader.envelope(), TrustView.of(NamePattern.ALL, PUBLISHER.publicKeys()));
      manifest = verified.manifest();
      reader.extract(verified, entry -> true, folder);
    }
  }

  @Test
  void bundleForTwoGroups_isReadByEach_andTheEncryptedFilesStayAsTheyAre() throws IOException {
    Path link = Files.createLink(temp.resolve("cached"), folder.resolve("lib/hello.jar"));
    byte[] cached = Files.readAllBytes(link);

    ConfidentialFiles.decrypt(manifest, folder, List.of(GroupKey.generate(RANDOM), LAB));

    for (Map.Entry<String, byte[]> file : plain.entrySet()) {
      assertThat(folder.resolve(file.getKey())).hasBinaryContent(file.getValue());
    }
    assertThat(link).hasBinaryContent(cached);
  }

  @Test
  void bundle_forOtherGroups_isRefusedWithBothNames() {
    GroupKey other = GroupKey.generate(RANDOM);

    assertThatThrownBy(() -> ConfidentialFiles.decrypt(manifest, folder, List.of(other)))
        .isInstanceOf(VerificationException.class)
        .hasMessageContaining("is encrypted for the groups")
        .hasMessageContaining(EDGE.publicKey().id().hex())
        .hasMessageContaining(other.publicKey().id().hex());
  }

  @Test
  void wrappedKey_ofAnotherGroupOrDamaged_isRefused() {
    byte[] wrapped = EDGE.publicKey().wrap(new byte[32]);
    assertThat(EDGE.unwrap(wrapped)).isEqualTo(new byte[32]);
    assertThatThrownBy(() -> LAB.unwrap(wrapped)).isInstanceOf(VerificationException.class);
    wrapped[wrapped.length - 1]++;
    assertThatThrownBy(() -> EDGE.unwrap(wrapped)).isInstanceOf(VerificationException.class);
    assertThatThrownBy(() -> EDGE.unwrap(new byte[7])).isInstanceOf(VerificationException.class);
  }
}
