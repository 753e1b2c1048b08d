package io.mycelium.machine.source;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mycelium.api.ComponentId;
import io.mycelium.api.Version;
import io.mycelium.distribution.bundle.BundleReader;
import io.mycelium.distribution.bundle.BundleWriter;
import io.mycelium.distribution.bundle.ComponentSignatureVerifier;
import io.mycelium.distribution.bundle.Declaration;
import io.mycelium.distribution.bundle.Manifest;
import io.mycelium.distribution.bundle.VerifiedManifest;
import io.mycelium.distribution.trust.SigningKey;
import io.mycelium.distribution.trust.VerificationException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class UploadsTest {
  @TempDir private Path temp;

  private Uploads uploads(Duration later) {
    return new Uploads(
        new FleetSource(temp.resolve("source")),
        InstantSource.offset(InstantSource.system(), later));
  }

  @Test
  void store_takesTheSignedContentOnly() throws IOException {
    SigningKey key = SigningKey.generate(new SecureRandom());
    Path bundle = temp.resolve("hello.bundle");
    Manifest manifest =
        BundleWriter.write(
            Declaration.of(new ComponentId("hello"), Version.parse("1.0.0"), "a.Hello", "a"),
            Map.of("hello.jar", Files.writeString(temp.resolve("hello.jar"), "content")),
            key,
            bundle);
    VerifiedManifest release;
    try (BundleReader reader = BundleReader.open(bundle)) {
      release = ComponentSignatureVerifier.verify(reader.envelope(), key.publicKeys());
    }
    byte[] bytes = Files.readAllBytes(bundle);
    Path stored = temp.resolve("source").resolve(manifest.root().hex() + ".bundle");
    Uploads uploads = uploads(Duration.ZERO);

    uploads.write("bad", 0, bytes);
    uploads.write("bad", bytes.length - 1, new byte[] {0});
    assertThatThrownBy(() -> uploads.store("bad", release))
        .isInstanceOf(VerificationException.class);
    assertThat(stored).doesNotExist();

    uploads.write("good", 0, Arrays.copyOf(bytes, 100));
    uploads.write("good", 50, Arrays.copyOfRange(bytes, 50, bytes.length));
    uploads.store("good", release);
    assertThat(stored).hasBinaryContent(bytes);
    assertThat(temp.resolve("source/.uploads")).isEmptyDirectory();
  }

  @Test
  void write_refusesGapsPathsAndTooManyUploads_untilTheyExpire() throws IOException {
    Uploads uploads = uploads(Duration.ZERO);
    assertThatThrownBy(() -> uploads.write("a", 1, new byte[1]))
        .hasMessageContaining("has 0 bytes");
    assertThatThrownBy(() -> uploads.write("../a", 0, new byte[1])).hasMessageContaining("'../a'");
    for (int i = 0; i < Uploads.MAX_UPLOADS; i++) {
      uploads.write("u" + i, 0, new byte[1]);
    }

    assertThatThrownBy(() -> uploads.write("a", 0, new byte[1])).hasMessageContaining("16");
    assertThat(uploads(Uploads.ABANDONED.multipliedBy(2)).write("a", 0, new byte[3])).isEqualTo(3);
  }
}
