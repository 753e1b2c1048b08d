package io.mycelium.distribution.cache;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.distribution.TestContent;
import io.mycelium.distribution.bundle.BundleReader;
import io.mycelium.distribution.bundle.ComponentSignatureVerifier;
import io.mycelium.distribution.bundle.ContentLayout;
import io.mycelium.distribution.bundle.TestBundles;
import io.mycelium.distribution.bundle.VerifiedManifest;
import io.mycelium.distribution.trust.NamePattern;
import io.mycelium.distribution.trust.TestKeys;
import io.mycelium.distribution.trust.TrustView;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Two releases as their publisher has written them, one after the other in a cache. */
class ReleaseReuseTest {
  @TempDir private Path folder;

  @Test
  void release_asItIsWritten_hasTheFilesInCommonThatItsPublisherDidNotChange() throws IOException {
    String library = "library ".repeat(40_000);
    VerifiedManifest old = signed("1.0.0", Map.of("app.jar", "old", "lib/library.jar", library));
    VerifiedManifest next =
        signed(
            "1.1.0",
            Map.of("app.jar", "this one is longer", "lib/library.jar", library, "NOTICE", "n"));
    byte[] bytes = ("old" + library).getBytes(StandardCharsets.UTF_8);
    CacheLimits limits = new CacheLimits(1 << 20, 0, 10, 64 << 20, 64 << 20, Duration.ofHours(1));

    try (ComponentDiskCache cache = new ComponentDiskCache(folder.resolve("cache"), limits)) {
      new TestContent(ContentLayout.of(old.manifest()), bytes).storeIn(cache, old.envelope());
      try (Partial partial = cache.begin(next)) {
        assertThat(partial.reusedBytes()).isEqualTo(library.length());
        assertThat(partial.missingBytes()).isEqualTo("nthis one is longer".length());
      }
    }
  }

  private VerifiedManifest signed(String version, Map<String, String> texts) throws IOException {
    Path bundle =
        TestBundles.write(
            folder, TestBundles.declaration("acme.app", version), texts, TestKeys.PUBLISHER);
    try (BundleReader reader = BundleReader.open(bundle)) {
      return ComponentSignatureVerifier.verify(
          reader.envelope(),
          TrustView.of(new NamePattern("acme.*"), TestKeys.PUBLISHER.publicKeys()));
    }
  }
}
