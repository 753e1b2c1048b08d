package io.mycelium.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.distribution.bundle.ContentLayout;
import io.mycelium.distribution.software.Registry;
import io.mycelium.distribution.software.Software;
import io.mycelium.distribution.source.BundleTarget;
import io.mycelium.distribution.source.ReleaseFolder;
import io.mycelium.distribution.source.SourceSettings;
import io.mycelium.distribution.source.Sources;
import io.mycelium.host.HostException.Reason;
import io.mycelium.host.sample.Greeter;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A host whose source is a real OCI registry. */
@Tag("servers")
final class RegistryTest extends HostFixture {
  private static URI address(Software.Server registry) {
    return URI.create("oci+http://127.0.0.1:%d/acme".formatted(registry.port()));
  }

  @Test
  void releases_yanksAndRevocations_reachTheHost() throws IOException {
    try (Software.Server registry = Registry.in(home, "")) {
      ComponentHost host = start(bare().source(address(registry)).updates(UpdatePolicy.MINOR));
      assertFails(Reason.SOURCE, () -> greeter(host)).contains("has no releases.log");
      publisher.moveTo(address(registry));
      publisher.publish("greeter", "1.0.0", "large");
      Greeter service = greeter(host).service();

      publisher.publish("greeter", "1.1.0");
      host.refresh();
      assertThat(service.greet("Ada").version()).isEqualTo("1.1.0");

      publisher.yank("greeter", "1.1.0");
      host.refresh();
      host.refresh();
      assertThat(service.greet("Ada").version()).isEqualTo("1.0.0");

      publisher.revoke("greeter", "1.0.0");
      host.refresh();
      assertFails(Reason.WITHDRAWN, () -> greeter(host));
      assertThat(host.describe().log().problems()).isEmpty();
    }
  }

  @Test
  void registry_withOnlyBundles_isNoProblemBesideASourceOfTheLog() throws IOException {
    publisher.publish("greeter", "1.0.0");
    Path bundle = publisher.bundle("greeter", "1.0.0");
    var release = new ReleaseFolder(publisher.folder).requireLog().bundles().toList().getFirst();
    try (Software.Server registry = Registry.in(home, "");
        BundleTarget mirror = Sources.target(SourceSettings.of(address(registry)))) {
      mirror.put(ContentLayout.of(release.verified().manifest()), bundle);
      Files.delete(bundle);
      ComponentHost host = start(builder().source(address(registry)));

      host.refresh();
      assertThat(served(host)).isEqualTo("1.0.0");
      assertThat(host.describe().log().problems()).isEmpty();

      Files.delete(publisher.log());
      assertFails(Reason.SOURCE, host::refresh).contains("has no releases.log");
    }
  }
}
