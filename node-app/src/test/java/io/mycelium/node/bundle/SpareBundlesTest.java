package io.mycelium.node.bundle;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.api.ComponentId;
import io.mycelium.api.NodeId;
import io.mycelium.api.Version;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.bundle.BundleReader;
import io.mycelium.distribution.bundle.ComponentSignatureVerifier;
import io.mycelium.distribution.bundle.ContentLayout;
import io.mycelium.distribution.bundle.Declaration;
import io.mycelium.distribution.bundle.PreparedBundle;
import io.mycelium.distribution.bundle.VerifiedManifest;
import io.mycelium.distribution.cache.CacheLimits;
import io.mycelium.distribution.cache.CachePorts;
import io.mycelium.distribution.cache.ComponentDiskCache;
import io.mycelium.distribution.cache.ContentRelease;
import io.mycelium.distribution.cache.Copies;
import io.mycelium.distribution.cache.Eviction;
import io.mycelium.distribution.cache.Partial;
import io.mycelium.distribution.cache.RetentionPorts;
import io.mycelium.distribution.cache.RetentionRules;
import io.mycelium.distribution.source.DirectorySource;
import io.mycelium.distribution.trust.SigningKey;
import io.mycelium.runtime.version.UpdatePolicy;
import io.mycelium.runtime.version.UpdateRules;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The only node of a fleet, with the default rules and one bundle in its cache and its source. */
final class SpareBundlesTest {
  private static final Version OLD = Version.parse("1.0.0");
  private static final Version NEW = Version.parse("2.0.0");
  private static final Instant EXPIRY = Instant.parse("2026-03-01T12:00:00Z");

  private final List<Eviction> evicted = new ArrayList<>();
  private final SpareBundles spare;
  private final VerifiedManifest bundle;
  private final Digest root;
  private final Path inSource;
  private final Path inOtherSource;
  private final SourceCopies others;
  private boolean hasOneRelease = true;
  @AutoClose private final ComponentDiskCache cache;

  SpareBundlesTest(@TempDir Path temp) throws IOException {
    SigningKey key = SigningKey.generate(new SecureRandom());
    Path file = temp.resolve("app.bundle");
    var manifest =
        new PreparedBundle(
                Declaration.of(new ComponentId("app"), OLD, "acme.App", "acme"),
                Map.of("lib/app.jar", Files.writeString(temp.resolve("app.jar"), "code")))
            .sign(key, file);
    root = manifest.root();
    spare = new SpareBundles(temp);
    cache =
        new ComponentDiskCache(
            temp.resolve("cache"),
            new CacheLimits(1 << 20, 0, 10, 1 << 20, 1 << 20, Duration.ofHours(1)),
            CachePorts.ofSystem(
                new RetentionPorts(
                    RetentionRules.DEFAULT,
                    _ -> List.of(ContentRelease.of(manifest, false)),
                    _ -> false,
                    spare.or(_ -> Optional.of(new Copies.Holders(0, 0))),
                    evicted::add)));
    try (BundleReader reader = BundleReader.open(file);
        Partial partial = cache.begin(ContentLayout.of(manifest), reader.envelope())) {
      bundle = ComponentSignatureVerifier.verify(reader.envelope(), key.publicKeys());
      partial.write(0, ByteBuffer.wrap(reader.chunk(bundle, 0)));
      cache.complete(root);
    }
    cache.scheduleCleanup(root, EXPIRY);
    inSource = Files.move(file, temp.resolve(root.hex() + ".bundle"));
    inOtherSource = Files.createDirectory(temp.resolve("other")).resolve("app-1.0.0.bundle");
    others =
        new SourceCopies(
            List.of(
                new DirectorySource(temp.resolve("absent")),
                new DirectorySource(temp.resolve("other"))),
            _ -> hasOneRelease);
  }

  private void roundWhenSuperseded(Instant now) {
    spare.round(cache, others, _ -> Optional.of(bundle), now);
  }

  @Test
  void expiredBundle_leavesOnceItIsSuperseded() {
    spare.round(cache, others, _ -> Optional.empty(), EXPIRY);
    assertThat(cache.keptByRules(root)).contains("0 other nodes have it, min-copies is 2");

    roundWhenSuperseded(EXPIRY);

    assertThat(cache.holdings()).isEmpty();
    assertThat(evicted).extracting(Eviction::root).containsExactly(root);
    assertThat(inSource).exists();
  }

  @Test
  void supersededBundle_staysForItsRetention_andIsProtectedAgainWithoutItsCopy()
      throws IOException {
    roundWhenSuperseded(EXPIRY.minusSeconds(1));
    assertThat(cache.holdings()).hasSize(1);
    assertThat(cache.keptByRules(root)).isEmpty();

    Files.delete(inSource);
    roundWhenSuperseded(EXPIRY);

    assertThat(cache.keptByRules(root)).isPresent();
  }

  @Test
  void supersededBundle_whoseCopyIsDamaged_staysUntilThatIsRepaired() throws IOException {
    byte[] intact = Files.readAllBytes(inSource);
    byte[] damaged = intact.clone();
    damaged[damaged.length - 1] ^= 1;
    Files.setLastModifiedTime(Files.write(inSource, damaged), FileTime.from(EXPIRY));

    roundWhenSuperseded(EXPIRY);
    assertThat(cache.holdings()).hasSize(1);

    Files.write(inSource, intact);
    roundWhenSuperseded(EXPIRY);
    assertThat(cache.holdings()).isEmpty();
  }

  @Test
  void supersededBundle_thatOnlyAnotherSourceHas_leavesAfterItsRetention() throws IOException {
    Files.move(inSource, inOtherSource);

    spare.round(cache, others, _ -> Optional.empty(), EXPIRY);
    roundWhenSuperseded(EXPIRY.minusSeconds(1));
    assertThat(cache.holdings()).hasSize(1);

    roundWhenSuperseded(EXPIRY);
    assertThat(cache.holdings()).isEmpty();
  }

  @Test
  void damagedCopy_inAnotherSource_doesNotCount_andIsReadAgainAfterADay() throws IOException {
    byte[] intact = Files.readAllBytes(inSource);
    byte[] damaged = intact.clone();
    damaged[damaged.length - 1] ^= 1;
    Files.delete(inSource);
    Files.write(inOtherSource, damaged);

    roundWhenSuperseded(EXPIRY);
    assertThat(others.mayOffer(root)).isFalse();
    Files.write(inOtherSource, intact);
    roundWhenSuperseded(EXPIRY.plusSeconds(20));
    assertThat(cache.holdings()).hasSize(1);

    roundWhenSuperseded(EXPIRY.plus(Duration.ofDays(1)));
    assertThat(cache.holdings()).isEmpty();
  }

  @Test
  void anotherSource_doesNotCount_forAContentOfSeveralReleases() throws IOException {
    Files.move(inSource, inOtherSource);
    hasOneRelease = false;

    roundWhenSuperseded(EXPIRY);

    assertThat(cache.holdings()).hasSize(1);
    assertThat(others.mayOffer(root)).isFalse();
  }

  @Test
  void verifiedCopy_isNotRemembered() throws IOException {
    Files.move(inSource, inOtherSource);
    assertThat(others.verify(ContentLayout.of(bundle.manifest()), EXPIRY)).isTrue();
    Files.delete(inOtherSource);

    roundWhenSuperseded(EXPIRY);

    assertThat(cache.holdings()).hasSize(1);
  }

  @Test
  void bundle_countsAsOffered_untilTheSourcesLackIt() throws IOException {
    ContentLayout layout = ContentLayout.of(bundle.manifest());
    assertThat(new SourceCopies(List.of(), _ -> true).mayOffer(root)).isFalse();
    assertThat(others.mayOffer(root)).isTrue();

    others.lookUp(layout, EXPIRY);
    assertThat(others.mayOffer(root)).isFalse();

    Files.move(inSource, inOtherSource);
    others.lookUp(layout, EXPIRY.plus(Duration.ofDays(1)));
    assertThat(others.mayOffer(root)).isTrue();
  }

  @Test
  void supersededBundle_thatIsPinnedInTheCache_stays() {
    cache.pin(root);

    roundWhenSuperseded(EXPIRY);

    assertThat(cache.holdings()).hasSize(1);
  }

  @Test
  void version_isSuperseded_unlessSomethingSelectsIt() {
    UpdateRules none = UpdateRules.NONE;
    UpdateRules manual = none.with(UpdatePolicy.MANUAL, List.of());

    assertThat(List.of(none, manual.at(NEW), none.withPin(null, NEW)))
        .allMatch(rules -> SpareBundles.isSuperseded(OLD, NEW, rules));
    assertThat(
            List.of(
                manual.at(OLD),
                none.withPin(null, OLD),
                none.withPin(new NodeId("ab".repeat(32)), OLD)))
        .noneMatch(rules -> SpareBundles.isSuperseded(OLD, NEW, rules));
    assertThat(SpareBundles.isSuperseded(NEW, NEW, none)).isFalse();
  }
}
