package io.mycelium.actors.registry;

import static io.mycelium.actors.registry.Published.HELLO;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mycelium.api.Version;
import io.mycelium.distribution.bundle.ContentLayout;
import io.mycelium.distribution.bundle.Platform;
import io.mycelium.distribution.cache.ContentRelease;
import io.mycelium.distribution.release.Release;
import io.mycelium.runtime.lifecycle.Releases;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** One version with a bundle for each of several platforms, in the log and on a node. */
final class PlatformBundlesTest {
  private static final String OTHER = "aix-ppc64";
  private static final Version ONE = Version.parse("1.0.0");
  private static final Version COPY = Version.parse("1.0.0-aix-ppc64");

  @TempDir private Path directory;

  private Published both() {
    Published published = new Published(directory);
    published.publishProgram("1.0.0", OTHER);
    published.publishProgram("1.0.0", Platform.HERE);
    return published;
  }

  @Test
  void node_runsItsOwnBundle_andKeepsAnotherUnderItsOwnName() {
    ComponentRegistry registry = new ComponentRegistry(both().log());
    Releases.Release own = registry.exactly(HELLO, ONE).orElseThrow();
    Releases.Release copy = registry.exactly(HELLO, COPY).orElseThrow();

    assertThat(registry.manifest(HELLO, ONE).orElseThrow().manifest().platform())
        .isEqualTo(Platform.HERE);
    assertThat(own.foreign()).isEmpty();
    assertThat(copy.foreign()).contains("is for " + OTHER);
    assertThat(registry.releases(own.root()))
        .extracting(ContentRelease::version)
        .containsExactly(ONE);
    assertThat(registry.releases(copy.root()))
        .extracting(ContentRelease::version)
        .containsExactly(COPY);
    assertThat(
            registry
                .log()
                .bundles()
                .map(each -> ContentLayout.of(each.verified().manifest()).name()))
        .hasSize(2)
        .doesNotHaveDuplicates();
  }

  @Test
  void revocation_endsAllBundles_andNoneCanBeAdded() {
    Published published = both();
    published.revoke("1.0.0");

    assertThat(published.log().bundles()).hasSize(2).allMatch(Release::isRevoked);
    assertThat(new ComponentRegistry(published.log()).exactly(HELLO, COPY).orElseThrow().revoked())
        .isTrue();
    assertThatThrownBy(() -> published.publishProgram("1.0.0", "sunos-x86_64"))
        .hasMessageContaining("revoked");
  }

  @Test
  void earlierLog_hasOnlyTheBundlesOfItsTime() {
    Published published = both();
    published.yank("1.0.0");

    assertThat(published.log().upTo(2).release(HELLO, ONE).orElseThrow().platforms())
        .containsExactly(OTHER);
    assertThat(published.log().upTo(3).release(HELLO, ONE).orElseThrow().platforms())
        .containsExactly(OTHER, Platform.HERE);
  }

  @Test
  void bundle_thatWouldChangeWhatANodeRuns_isRefused() {
    Published published = both();
    published.publishProgram("2.0.0", "any");

    assertThatThrownBy(() -> published.publishProgram("1.0.0", "any"))
        .hasMessageContaining("new version");
    assertThatThrownBy(() -> published.publishProgram("2.0.0", OTHER))
        .hasMessageContaining("each name a platform");
    assertThatThrownBy(() -> published.publish(COPY.toString()))
        .hasMessageContaining("new version");
    assertThatThrownBy(() -> published.publishProgram(COPY.toString(), OTHER))
        .hasMessageContaining("the name of a bundle");
  }
}
