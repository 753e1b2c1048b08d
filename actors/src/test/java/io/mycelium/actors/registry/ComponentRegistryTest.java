package io.mycelium.actors.registry;

import static io.mycelium.actors.registry.Published.HELLO;
import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.actors.placement.FleetView;
import io.mycelium.api.ComponentId;
import io.mycelium.api.Version;
import io.mycelium.api.VersionRange;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.bundle.Declaration;
import io.mycelium.distribution.bundle.Dependency;
import io.mycelium.runtime.lifecycle.Releases;
import io.mycelium.runtime.version.ComponentVersionRegistry;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ComponentRegistryTest {
  @TempDir private Path directory;

  @Test
  void newest_withYankedRelease_prefersTheUsableOne() {
    Published published = new Published(directory);
    published.publish("1.0.0");
    published.publish("1.1.0");
    published.yank("1.1.0");
    ComponentRegistry registry = new ComponentRegistry(published.log());

    assertThat(registry.newest(HELLO, VersionRange.ANY))
        .map(Releases.Release::version)
        .contains(Version.parse("1.0.0"));
    assertThat(registry.newest(HELLO, VersionRange.parse("1.1.0")))
        .map(Releases.Release::yanked)
        .contains(true);
    assertThat(registry.resolve(HELLO, VersionRange.parse("1.1.0"))).isEmpty();
    assertThat(registry.resolve(HELLO, VersionRange.ANY))
        .map(FleetView.ReleaseFacts::version)
        .contains(Version.parse("1.0.0"));
  }

  @Test
  void rangeForTask_ofAnyVersion_isTheNewestPreReleaseUntilThereIsARelease() {
    Published published = new Published(directory);
    published.publish("1.0.0-SNAPSHOT");
    published.publish("1.1.0-SNAPSHOT");
    published.publish("1.2.0-SNAPSHOT");
    published.yank("1.2.0-SNAPSHOT");
    var early = ComponentVersionRegistry.of(published.log());
    published.publish("0.9.0");
    published.yank("0.9.0");
    var released = ComponentVersionRegistry.of(published.log());

    assertThat(early.rangeForTask(HELLO, VersionRange.ANY))
        .isEqualTo(VersionRange.parse("1.1.0-SNAPSHOT"));
    assertThat(early.rangeForTask(HELLO, VersionRange.parse("^1.0.0")))
        .isEqualTo(VersionRange.parse("^1.0.0"));
    assertThat(released.rangeForTask(HELLO, VersionRange.ANY)).isEqualTo(VersionRange.ANY);
  }

  @Test
  void whyNone_whereAllWereTakenBack_saysItOfTheNewest() {
    Published published = new Published(directory);
    published.publish("1.0.0");
    published.publish("1.1.0");
    published.yank("1.1.0");
    ComponentRegistry one = new ComponentRegistry(published.log());
    published.revoke("1.0.0");
    ComponentRegistry none = new ComponentRegistry(published.log());

    assertThat(one.whyNone(HELLO, VersionRange.ANY)).isEmpty();
    assertThat(none.whyNone(HELLO, VersionRange.ANY))
        .contains("1.1.0 can't be used: yanked at index 4 (broken)");
    assertThat(none.whyNone(HELLO, VersionRange.parse("1.0.0")))
        .contains("1.0.0 can't be used: revoked at index 5 (harmful)");
    assertThat(none.whyNone(HELLO, VersionRange.parse("2.0.0"))).isEmpty();
  }

  @Test
  void manifest_ofPublishedRoot_isTheVerifiedOne() {
    Published published = new Published(directory);
    published.publish("1.0.0");
    ComponentRegistry registry = new ComponentRegistry(published.log());
    Releases.Release release = registry.exactly(HELLO, Version.parse("1.0.0")).orElseThrow();

    assertThat(registry.firstManifest(release.root()))
        .map(manifest -> manifest.manifest().version())
        .contains(release.version());
    assertThat(release.logIndex()).isEqualTo(2);
    assertThat(registry.lastIndex()).isEqualTo(2);
  }

  @Test
  void content_thatReplacesARevokedOneOnThisNode_isKnown() {
    Published published = new Published(directory);
    published.publish("1.0.0");
    published.publish("1.1.0");
    ComponentRegistry before = new ComponentRegistry(published.log());
    Digest bad = before.exactly(HELLO, Version.parse("1.0.0")).orElseThrow().root();
    Digest good = before.exactly(HELLO, Version.parse("1.1.0")).orElseThrow().root();
    published.revoke("1.0.0");
    ComponentRegistry after = new ComponentRegistry(published.log());

    assertThat(before.replacesRevoked(good, bad::equals)).isFalse();
    assertThat(after.replacesRevoked(good, bad::equals)).isTrue();
    assertThat(after.replacesRevoked(good, good::equals)).isFalse();
  }

  @Test
  void content_isWithdrawn_onceAllReleasesWithItAre() {
    Published published = new Published(directory);
    published.publish("1.0.0", "the same");
    published.publish("2.0.0", "the same");
    Digest root =
        new ComponentRegistry(published.log())
            .exactly(HELLO, Version.parse("1.0.0"))
            .orElseThrow()
            .root();

    published.yank("2.0.0");
    assertThat(new ComponentRegistry(published.log()).isWithdrawn(root)).isFalse();
    published.revoke("1.0.0");
    assertThat(new ComponentRegistry(published.log()).isWithdrawn(root)).isTrue();
    assertThat(new ComponentRegistry(published.log()).isWithdrawn(Digest.of(new byte[1])))
        .isFalse();
  }

  @Test
  void content_ofSeveralComponents_belongsToAll_andReplacesWhatOfAnyWasRevoked() {
    Published published = new Published(directory);
    published.publish("1.0.0");
    published.publish("1.1.0", "the same");
    published.publish(
        Declaration.of(new ComponentId("acme.zoo"), Version.parse("1.0.0"), "acme.X", "acme.x"),
        "the same");
    published.revoke("1.0.0");
    published.yank("1.1.0");
    ComponentRegistry registry = new ComponentRegistry(published.log());
    Digest bad = registry.exactly(HELLO, Version.parse("1.0.0")).orElseThrow().root();
    Digest same = registry.exactly(HELLO, Version.parse("1.1.0")).orElseThrow().root();

    assertThat(registry.releases(same))
        .extracting(release -> release.name() + " " + release.withdrawn())
        .containsExactly("acme.hello-1.1.0 true", "acme.zoo-1.0.0 false");
    assertThat(registry.replacesRevoked(same, bad::equals)).isTrue();
    assertThat(registry.releases(Digest.of(new byte[1]))).isEmpty();
  }

  @Test
  void content_thatAnotherPublishesToo_staysWithItsFirstRelease_alsoAfterThatWasRevoked() {
    Published published = new Published(directory);
    published.publish("1.0.0", "the same");
    ComponentRegistry registry = new ComponentRegistry(published.log());
    Digest root = registry.exactly(HELLO, Version.parse("1.0.0")).orElseThrow().root();
    published.publish(
        Declaration.of(new ComponentId("acme.thief"), Version.parse("9.0.0"), "acme.X", "acme.x")
            .asRestricted(),
        "the same");
    published.revoke("1.0.0");
    registry.accept(published.log());

    assertThat(registry.firstManifest(root))
        .map(known -> known.manifest().component())
        .contains(HELLO);
    assertThat(new ComponentRegistry(published.log()).firstManifest(root))
        .isEqualTo(registry.firstManifest(root));
  }

  @Test
  void accept_longerLogs_knowsWhatAFreshRegistryKnows() {
    Published published = new Published(directory);
    ComponentRegistry grown = new ComponentRegistry(published.empty());
    for (String version : List.of("1.0.0", "2.0.0", "1.1.0")) {
      published.publish(version, "the same");
      grown.accept(published.log());
    }
    published.publish("3.0.0");
    grown.accept(published.log());
    ComponentRegistry fresh = new ComponentRegistry(published.log());

    for (Releases.Release release :
        List.of(
            grown.exactly(HELLO, Version.parse("1.0.0")).orElseThrow(),
            grown.exactly(HELLO, Version.parse("3.0.0")).orElseThrow())) {
      assertThat(grown.releases(release.root())).isEqualTo(fresh.releases(release.root()));
    }
    assertThat(grown.releases(grown.exactly(HELLO, Version.parse("1.1.0")).orElseThrow().root()))
        .extracting(release -> release.version().toString())
        .containsExactly("1.0.0", "2.0.0", "1.1.0");
    assertThat(grown.manifest(HELLO, Version.parse("1.1.0")))
        .map(manifest -> manifest.manifest().version())
        .contains(Version.parse("1.1.0"));
  }

  @Test
  void servesData_holdsForAComponentThatDeclaresDrain_andForWhatItNeeds() {
    Published published = new Published(directory);
    ComponentId store = new ComponentId("acme.store");
    ComponentId other = new ComponentId("acme.other");
    published.publish("1.0.0");
    published.publish(other, "1.0.0");
    published.publish(
        new Declaration(
            store,
            Version.parse("1.0.0"),
            "acme.Store",
            "acme",
            VersionRange.ANY,
            Declaration.ANY_PLATFORM,
            List.of(new Dependency(HELLO, VersionRange.ANY)),
            List.of(),
            List.of(),
            Declaration.DEFAULT_RETENTION,
            0,
            Map.of("mycelium.drain", "Moves data.")),
        "store");
    ComponentRegistry registry = new ComponentRegistry(published.log());

    assertThat(List.of(store, HELLO, other))
        .map(registry::servesData)
        .containsExactly(true, true, false);
  }
}
