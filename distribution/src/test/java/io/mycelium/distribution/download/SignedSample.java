package io.mycelium.distribution.download;

import io.mycelium.distribution.TestContent;
import io.mycelium.distribution.bundle.BundleReader;
import io.mycelium.distribution.bundle.BundleWriter;
import io.mycelium.distribution.bundle.ComponentSignatureVerifier;
import io.mycelium.distribution.bundle.ContentLayout;
import io.mycelium.distribution.bundle.TestBundles;
import io.mycelium.distribution.bundle.VerifiedManifest;
import io.mycelium.distribution.trust.NamePattern;
import io.mycelium.distribution.trust.TestKeys;
import io.mycelium.distribution.trust.TrustView;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/**
 * A signed bundle of several chunks.
 *
 * @param file named by component and version
 */
public record SignedSample(Path file, VerifiedManifest manifest) {
  /** Writes it into a folder. */
  public static SignedSample in(Path folder) throws IOException {
    return in(folder, 700_000);
  }

  /** The same with so many bytes of content. */
  public static SignedSample in(Path folder, int bytes) throws IOException {
    Path jar = Files.createTempFile("sample", ".jar");
    try {
      Files.write(jar, TestContent.of(20, 1 << 16, bytes).bytes());
      Path file = folder.resolve("acme.hello-1.2.3.bundle");
      BundleWriter.write(
          TestBundles.example(), Map.of("lib/hello.jar", jar), TestKeys.PUBLISHER, file);
      try (BundleReader reader = BundleReader.open(file)) {
        return new SignedSample(
            file,
            ComponentSignatureVerifier.verify(
                reader.envelope(), TrustView.of(NamePattern.ALL, TestKeys.PUBLISHER.publicKeys())));
      }
    } finally {
      Files.delete(jar);
    }
  }

  /** What a transfer needs to know of it. */
  public ContentLayout layout() {
    return ContentLayout.of(manifest.manifest());
  }
}
