package io.mycelium.distribution.source;

import static io.mycelium.distribution.trust.TestKeys.PUBLISHER;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mycelium.api.ComponentId;
import io.mycelium.api.Version;
import io.mycelium.distribution.bundle.TestBundles;
import io.mycelium.distribution.download.SignedSample;
import io.mycelium.distribution.release.AppendResult.Appended;
import io.mycelium.distribution.release.Release;
import io.mycelium.distribution.release.ReleaseStatement;
import io.mycelium.distribution.release.SignedStatement;
import io.mycelium.distribution.software.Registry;
import io.mycelium.distribution.software.Software;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import org.bouncycastle.crypto.generators.OpenBSDBCrypt;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Publishing to a real registry. */
@Tag("servers")
final class ReleaseRegistryTest {
  private static final ComponentId APP = new ComponentId("app");

  @TempDir private Path temp;

  private static URI address(Software.Server registry) {
    return URI.create("oci+http://127.0.0.1:%d/acme/components".formatted(registry.port()));
  }

  private ReleaseTarget target(Software.Server registry, Path... logins) {
    return ReleaseTarget.of(address(registry).toString(), temp, Optional.empty(), List.of(logins));
  }

  private Path bundle(String version, String text) throws IOException {
    return TestBundles.write(
        temp, TestBundles.declaration("app", version), Map.of("lib/app.jar", text), PUBLISHER);
  }

  @Test
  void publish_isSafeToRepeat_andRefusesAnotherContent() throws IOException {
    try (Software.Server registry = Registry.in(temp, "")) {
      ReleaseTarget target = target(registry);
      assertThatThrownBy(target::requireLog).hasMessageContaining("has no releases.log");
      Path bundle = bundle("1.0.0", "one");

      assertThat(target.publish(bundle, PUBLISHER).fresh()).isTrue();
      assertThat(target.publish(bundle, PUBLISHER).fresh()).isFalse();
      assertThatThrownBy(() -> target.publish(bundle("1.0.0", "other"), PUBLISHER))
          .hasMessageContaining("give it a new version");

      assertThat(target.requireLog().releases(APP)).singleElement().matches(Release::isUsable);
    }
  }

  @Test
  void writer_thatAnotherHasOvertaken_decidesAgain_andLosesNothing() throws IOException {
    try (Software.Server registry = Registry.in(temp, "")) {
      target(registry).publish(bundle("1.0.0", "one"), PUBLISHER);
      Path second = bundle("2.0.0", "two");
      var revocation = new ReleaseStatement.Revoke(APP, Version.parse("1.0.0"), "bad");
      AtomicInteger decisions = new AtomicInteger();

      target(registry)
          .change(
              stored -> {
                if (decisions.incrementAndGet() == 1) {
                  target(registry).publish(second, PUBLISHER);
                }
                var signed = SignedStatement.sign(revocation, PUBLISHER.id(), PUBLISHER);
                return new ReleaseTarget.Change(
                    null, null, (Appended) stored.orElseThrow().append(signed));
              });

      assertThat(decisions).hasValue(2);
      assertThat(target(registry).requireLog().releases(APP))
          .extracting(Release::isRevoked)
          .containsExactly(true, false);
    }
  }

  @Test
  void publishers_atTheSameTime_allSucceed() throws Exception {
    try (Software.Server registry = Registry.in(temp, "");
        ExecutorService threads = Executors.newCachedThreadPool()) {
      List<Callable<Appended>> publishers = new ArrayList<>();
      for (int major = 1; major <= 4; major++) {
        Path bundle = bundle(major + ".0.0", "text " + major);
        publishers.add(() -> target(registry).publish(bundle, PUBLISHER));
      }

      for (Future<Appended> publisher : threads.invokeAll(publishers)) {
        assertThat(publisher.get().fresh()).isTrue();
      }

      assertThat(target(registry).requireLog().releases(APP)).hasSize(4);
    }
  }

  @Test
  void repository_withBundlesAndNoLog_beginsNone() throws IOException {
    SignedSample sample = SignedSample.in(Files.createDirectory(temp.resolve("sample")));
    try (Software.Server registry = Registry.in(temp, "");
        BundleTarget mirror = Sources.target(SourceSettings.of(address(registry)))) {
      mirror.put(sample.layout(), sample.file());

      assertThatThrownBy(() -> target(registry).publish(bundle("1.0.0", "one"), PUBLISHER))
          .hasMessageContaining("has bundles but no releases.log");
    }
  }

  @Test
  void registry_withPasswords_takesTheLogin_andNamesTheOptionWithoutOne() throws IOException {
    String hash = OpenBSDBCrypt.generate("2y", "secret".toCharArray(), new byte[16], 4);
    Path users = Files.writeString(temp.resolve("users"), "acme:" + hash + "\n");
    Path login = Files.writeString(temp.resolve("login"), "acme:secret");
    try (Software.Server registry =
        Registry.in(temp, "auth: {htpasswd: {realm: acme, path: %s}}".formatted(users))) {
      Path bundle = bundle("1.0.0", "one");
      assertThatThrownBy(() -> target(registry).publish(bundle, PUBLISHER))
          .hasMessageContaining("--registry-login");

      assertThat(target(registry, login).publish(bundle, PUBLISHER).fresh()).isTrue();
    }
  }
}
