package io.mycelium.distribution.source;

import static io.mycelium.distribution.trust.TestKeys.PUBLISHER;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mycelium.api.ComponentId;
import io.mycelium.api.Version;
import io.mycelium.distribution.bundle.ContentLayout;
import io.mycelium.distribution.bundle.TestBundles;
import io.mycelium.distribution.release.Release;
import io.mycelium.distribution.release.ReleaseLog;
import io.mycelium.distribution.release.ReleaseStatement;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A registry that fails a publisher's write, and applies it after other publishers have ended. */
@Tag("servers")
final class LateRegistryWritesTest {
  private static final ComponentId APP = new ComponentId("app");
  private static final int TAGS_OF_A_PUBLICATION = 7;

  @TempDir private Path temp;
  @AutoClose private final HostedRegistry registry = new HostedRegistry();
  private final URI address = URI.create("oci+http://%s/acme".formatted(registry.host()));
  private final ReleaseTarget target =
      ReleaseTarget.of(address.toString(), Path.of("."), Optional.empty(), List.of());
  private final Map<String, byte[]> late = new ConcurrentHashMap<>();

  LateRegistryWritesTest() throws IOException {}

  private Path bundle(String version, String text) throws IOException {
    return TestBundles.write(
        temp, TestBundles.declaration("app", version), Map.of("lib/app.jar", text), PUBLISHER);
  }

  /** Publishes with one write of a tag held back, which is counted from 1. */
  private void failToPublish(Path bundle, int heldWrite) {
    AtomicInteger writes = new AtomicInteger();
    registry.habit =
        exchange -> {
          String path = exchange.getRequestURI().getPath();
          if (!exchange.getRequestMethod().equals("PUT")
              || !path.contains("/manifests/")
              || writes.incrementAndGet() != heldWrite) {
            return false;
          }
          late.put(path.replaceFirst(".*/", ""), exchange.getRequestBody().readAllBytes());
          return HostedRegistry.answer(exchange, 408, "too slow");
        };
    assertThatThrownBy(() -> target.publish(bundle, PUBLISHER))
        .hasMessageContaining("it is safe to repeat the command");
    registry.habit = _ -> false;
  }

  private void assertBundlesAreServed(ReleaseLog log) {
    Source source = Sources.open(SourceSettings.of(address));
    for (Release release : log.releases(APP)) {
      try (SourceSession session =
          source.session(ContentLayout.of(release.verified().manifest()))) {
        assertThat(session.available().isComplete()).isTrue();
      }
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 4, 5, 6, TAGS_OF_A_PUBLICATION})
  void lateWrite_undoesNoLaterRevocation(int heldWrite) throws IOException {
    target.publish(bundle("1.0.0", "one"), PUBLISHER);
    failToPublish(bundle("2.0.0", "two"), heldWrite);
    var revocation = new ReleaseStatement.Revoke(APP, Version.parse("1.0.0"), "bad");
    ReleaseLog reported = target.append(revocation, PUBLISHER).log();

    registry.files.putAll(late);

    assertThat(target.requireLog().head()).isEqualTo(reported.head());
    assertBundlesAreServed(reported);
    assertThat(target.publish(bundle("3.0.0", "three"), PUBLISHER).log().releases(APP).getFirst())
        .matches(Release::isRevoked);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3})
  void lateWrite_replacesNoOtherContentOfItsVersion(int heldWrite) throws IOException {
    target.publish(bundle("1.0.0", "one"), PUBLISHER);
    failToPublish(bundle("2.0.0", "two"), heldWrite);
    ReleaseLog reported = target.publish(bundle("2.0.0", "other"), PUBLISHER).log();

    registry.files.putAll(late);

    assertThat(target.requireLog().head()).isEqualTo(reported.head());
    assertBundlesAreServed(reported);
  }

  @Test
  void follower_noticesAStatement_thatTheWholeLogStillLacks() throws IOException {
    target.publish(bundle("1.0.0", "one"), PUBLISHER);
    Map<String, Integer> statements = new HashMap<>();
    try (LogSource source =
        LogSource.of(SourceSettings.of(address), HostedRegistry.SETTINGS).orElseThrow()) {
      registry.namesDigests = true;
      assertThat(source.readIfChanged(file -> statements.put("before", count(file)))).isTrue();
      assertThat(source.readIfChanged(file -> statements.put("same", count(file)))).isFalse();

      failToPublish(bundle("2.0.0", "two"), TAGS_OF_A_PUBLICATION);

      assertThat(source.readIfChanged(file -> statements.put("after", count(file)))).isTrue();
    }
    assertThat(late).containsOnlyKeys(StatementFile.NAME);
    assertThat(statements).isEqualTo(Map.of("before", 2, "after", 3));
  }

  @Test
  void reader_whoseNextPartFails_getsTheStatementsBefore_andAnIoException() throws IOException {
    target.publish(bundle("1.0.0", "one"), PUBLISHER);
    registry.habit =
        exchange ->
            exchange.getRequestURI().getPath().matches(".*/releases\\.\\d+")
                && HostedRegistry.answer(exchange, 403, "denied");
    try (LogSource source =
        LogSource.of(SourceSettings.of(address), HostedRegistry.SETTINGS).orElseThrow()) {
      source.read(
          file -> {
            assertThat(List.of(file.next(), file.next())).hasSize(2);
            assertThatThrownBy(file::hasNext)
                .isInstanceOf(IOException.class)
                .hasMessageContaining("403");
          });
    }
  }

  @Test
  void snapshot_thatIsCutBetweenStatements_isRefused() throws IOException {
    target.publish(bundle("1.0.0", "one"), PUBLISHER);
    byte[] shorter = snapshot().getValue();
    target.publish(bundle("2.0.0", "two"), PUBLISHER);
    registry.files.put(snapshot().getKey(), shorter);

    assertThatThrownBy(target::requireLog).hasMessageContaining("does not have its digest");
  }

  /** The longest of the registry's files that begin as a log does. */
  private Map.Entry<String, byte[]> snapshot() {
    return registry.files.entrySet().stream()
        .filter(file -> new String(file.getValue(), ISO_8859_1).startsWith("MYCORLS"))
        .max(Comparator.comparingInt(file -> file.getValue().length))
        .orElseThrow();
  }

  private static int count(StatementFile.Reader file) throws IOException {
    int count = 0;
    for (; file.hasNext(); count++) {
      var _ = file.next();
    }
    return count;
  }
}
