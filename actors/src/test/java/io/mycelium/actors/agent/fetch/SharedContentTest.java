package io.mycelium.actors.agent.fetch;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.actors.registry.ComponentRegistry;
import io.mycelium.actors.registry.Published;
import io.mycelium.api.ComponentId;
import io.mycelium.api.Version;
import io.mycelium.api.VersionRange;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.bundle.Declaration;
import io.mycelium.distribution.cache.CacheLimits;
import io.mycelium.distribution.cache.CachePorts;
import io.mycelium.distribution.cache.ComponentDiskCache;
import io.mycelium.distribution.cache.RetentionPorts;
import io.mycelium.distribution.cache.RetentionRules;
import io.mycelium.distribution.download.ComponentDistributionClient;
import io.mycelium.distribution.download.PeerFinder;
import io.mycelium.distribution.release.ReleaseLog;
import io.mycelium.distribution.source.DirectorySource;
import io.mycelium.distribution.swarm.TransferLimits;
import io.mycelium.runtime.fetch.BundleUses;
import io.mycelium.runtime.fetch.Bundles;
import io.mycelium.runtime.fetch.PeerFirstBundles;
import io.mycelium.runtime.fetch.Wanted;
import io.mycelium.runtime.lifecycle.CachedVersion;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Releases of several components have the same content, and the disk has it once. */
class SharedContentTest {
  private static final ComponentId FIRST = new ComponentId("acme.a");
  private static final ComponentId FETCHED = new ComponentId("acme.b");
  private static final ComponentId LAST = new ComponentId("acme.c");
  private static final Version ONE = Version.parse("1.0.0");
  private static final Version TWO = Version.parse("2.0.0");
  private static final Instant NOW = Instant.parse("2026-03-01T10:00:00Z");

  @TempDir private Path folder;

  @SuppressWarnings("NullAway.Init")
  private ReleaseLog log;

  @SuppressWarnings("NullAway.Init")
  private ComponentRegistry registry;

  @SuppressWarnings("NullAway.Init")
  private ComponentDiskCache cache;

  @SuppressWarnings("NullAway.Init")
  private Digest root;

  @BeforeEach
  void fetch() {
    Published published = new Published(folder);
    ReleaseLog empty = published.log();
    published.publish(declaration(FIRST, ONE, Duration.ofHours(3)), "the same");
    published.publish(declaration(FIRST, TWO, Duration.ofHours(1)), "the same");
    published.publish(declaration(FETCHED, ONE, Duration.ofHours(2)), "the same");
    published.publish(declaration(LAST, ONE, Duration.ofMinutes(5)), "the same");
    log = published.log();
    registry = new ComponentRegistry(log);
    root = registry.exactly(FETCHED, ONE).orElseThrow().root();
    open();
    bundles().fetch(new Wanted(FETCHED, ONE, root, 1), new SilentProgress());
    registry = new ComponentRegistry(empty);
  }

  @AfterEach
  void close() {
    cache.close();
  }

  private static Declaration declaration(
      ComponentId component, Version version, Duration retention) {
    return new Declaration(
        component,
        version,
        "acme.Main",
        "acme.main",
        VersionRange.ANY,
        Declaration.ANY_PLATFORM,
        List.of(),
        List.of(),
        List.of(),
        retention,
        0,
        Map.of());
  }

  private void open() {
    cache =
        new ComponentDiskCache(
            folder.resolve("cache"),
            CacheLimits.defaults(),
            CachePorts.ofSystem(
                new RetentionPorts(
                    RetentionRules.DEFAULT,
                    content -> registry.releases(content),
                    content -> false,
                    content -> Optional.empty(),
                    eviction -> {})));
  }

  private Bundles bundles() {
    return new PeerFirstBundles(
        new PeerFirstBundles.Disk(cache, new BundleUses()),
        new ComponentDistributionClient(
            cache, TransferLimits.defaults(), new SecureRandom(), System::nanoTime),
        new PeerFirstBundles.Origins(
            wanted -> registry.manifest(wanted.component(), wanted.version()),
            content -> registry.firstManifest(content),
            (content, rateClass) -> PeerFinder.NOBODY,
            List.of(new DirectorySource(folder))),
        System::nanoTime,
        () -> NOW);
  }

  @Test
  void bundle_isHeldByEachReleaseThatHasItsContent() {
    registry = new ComponentRegistry(log);

    assertThat(bundles().components()).containsExactlyInAnyOrder(FIRST, FETCHED, LAST);
    assertThat(bundles().holdings(FIRST))
        .extracting(CachedVersion::version)
        .containsExactly(ONE, TWO);
    assertThat(bundles().holdings(FETCHED)).hasSize(1);
    assertThat(bundles().holdings(LAST)).hasSize(1);
  }

  @Test
  void bundle_beforeTheLogIsKnown_isHeldByTheReleaseThatItCameWith() {
    assertThat(bundles().components()).containsExactly(FETCHED);
    assertThat(bundles().holdings(FETCHED)).hasSize(1);
    assertThat(bundles().holdings(FIRST)).isEmpty();
  }

  @Test
  void retention_isTheLongestOfAll_alsoAfterARestart() {
    ComponentRegistry nothing = registry;
    registry = new ComponentRegistry(log);
    assertThat(bundles().retention(root)).isEqualTo(Duration.ofHours(3));
    cache.close();
    registry = nothing;
    open();
    assertThat(bundles().retention(root)).isEqualTo(Duration.ofHours(3));
  }
}
