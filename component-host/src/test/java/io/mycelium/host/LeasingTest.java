package io.mycelium.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.mycelium.api.Component;
import io.mycelium.api.ComponentId;
import io.mycelium.api.Version;
import io.mycelium.distribution.bundle.Declaration;
import io.mycelium.distribution.bundle.Isolation;
import io.mycelium.host.HostException.Reason;
import io.mycelium.host.sample.Greeter;
import io.mycelium.host.sample.Speller;
import io.mycelium.runtime.lifecycle.ComponentState;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class LeasingTest extends HostFixture {
  @Test
  void component_fromAWebServer_livesFromItsDownloadToItsDeletion() throws IOException {
    publisher.publish("greeter", "1.2.0", "brief");
    ComponentHost host = start(bare().source(serve().address()).grace(Duration.ofMillis(50)));

    try (Lease<Greeter> lease = host.acquire("greeter", "^1.2", Greeter.class)) {
      assertThat(lease.service().greet("Ada"))
          .isEqualTo(new Greeter.Greeting("greeter", "1.2.0", "hello Ada"));
      assertThat(lease.version()).isEqualTo("1.2.0");
    }

    awaitEvent("slot-unloaded", "greeter 1.2.0");
    awaitEvent("bundle-removed", "greeter 1.2.0");
    assertThat(events)
        .extracting(event -> event.name().replace("component.", ""))
        .startsWith(
            "discovery-started",
            "load-started",
            "download-started",
            "verification-started",
            "bundle-cached",
            "slot-activated",
            "lease-granted",
            "lease-released",
            "drain-started",
            "unload-started");
    assertThat(directory.resolve("cache/bundles")).isEmptyDirectory();
    assertThat(directory.resolve("work")).isEmptyDirectory();
    assertThat(served(host)).isEqualTo("1.2.0");
  }

  @ParameterizedTest
  @CsvSource({"named, sample", "automatic, sample", "classpath, null"})
  void bundle_ofEachKind_loadsWithoutAModulePath(String kind, String module) throws IOException {
    publisher.publish("greeter", "1.0.0", kind);

    assertThat(Component.class.getModule().isNamed()).isFalse();
    assertThat(greeter(start(builder())).service().greet("module").text()).isEqualTo(module);
  }

  @Test
  void release_forAnotherPlatform_isRefusedWithItsPlatform() throws IOException {
    publisher.publish("greeter", "1.0.0", "foreign");
    ComponentHost host = start(builder());

    assertFails(Reason.LOAD_FAILED, () -> greeter(host))
        .contains("greeter 1.0.0", Publisher.FOREIGN);
  }

  @Test
  void leases_areCounted_andOnlyTheLastOneUnloads() throws IOException {
    publisher.publish("greeter", "1.0.0");
    ComponentHost host = start(builder().grace(Duration.ZERO));
    Lease<Greeter> first = greeter(host);
    Lease<Greeter> second = host.acquire("greeter", "1.0.0", Greeter.class);
    Lease<Greeter> third = greeter(host);
    assertThat(host.describe().slots())
        .extracting(HostDescription.Slot::state, HostDescription.Slot::leases)
        .containsExactly(tuple("ACTIVE", 3));

    first.close();
    first.close();
    second.close();
    awaitEvent("lease-released", "greeter 1.0.0");

    assertThat(third.service().greet("Ada").text()).isEqualTo("hello Ada");
    assertThat(host.describe().slots())
        .extracting(HostDescription.Slot::state, HostDescription.Slot::leases)
        .containsExactly(tuple("ACTIVE", 1));
    third.close();
    awaitEvent("slot-unloaded", "greeter 1.0.0");
    assertThat(host.describe().slots().getFirst().reason()).contains("proven", "idle");
  }

  @Test
  void call_throughAClosedLease_failsClearly() throws IOException {
    publisher.publish("greeter", "1.0.0");
    Lease<Greeter> lease = greeter(start(builder()));
    Greeter service = lease.service();
    lease.close();

    assertThatThrownBy(() -> service.greet("Ada"))
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContainingAll("greeter", "is closed", "acquire another");
  }

  @Test
  void dependency_isLoadedFirst_andStoppedLast() throws IOException {
    publisher.publish("speller", "2.0.0", "speller");
    publisher.publish("greeter", "1.0.0", "spells");
    ComponentHost host = start(builder().grace(Duration.ZERO));

    try (Lease<Greeter> lease = greeter(host)) {
      assertThat(lease.service().greet("Ada").text()).isEqualTo("hello Ada by 2.0.0");
    }

    awaitEvent("slot-unloaded", "speller 2.0.0");
    assertThat(data("greeter").resolve("stopped")).hasContent("bye by 2.0.0");
  }

  @Test
  void providers_ofOneContract_eachGetTheirOwnCalls() throws IOException {
    publisher.publish("english", "1.0.0");
    publisher.publish("french", "2.0.0");
    publisher.publish("speller", "1.0.0", "speller");
    ComponentHost host = start(builder());

    List<Lease<Greeter>> leases =
        host.providers(Greeter.class).stream()
            .map(name -> host.acquire(name, "*", Greeter.class))
            .toList();

    assertThat(leases)
        .extracting(lease -> lease.service().greet("Ada").component())
        .containsExactly("english", "french");
  }

  @Test
  void request_forWhatIsNotThere_namesWhatIs() throws IOException {
    publisher.publish("greeter", "1.0.0");
    publisher.publish("needy", "1.0.0", "spells");
    ComponentHost host = start(builder());

    assertFails(Reason.NOT_FOUND, () -> host.acquire("greter", "*", Greeter.class))
        .contains("greter", "greeter");
    assertFails(Reason.NOT_FOUND, () -> host.acquire("greeter", "^2", Greeter.class))
        .contains("[2.0.0,3.0.0)", "1.0.0");
    assertFails(Reason.NOT_FOUND, () -> host.acquire("greeter", "*", Speller.class))
        .contains("Speller", "Greeter");
    assertFails(Reason.NOT_FOUND, () -> host.acquire("needy", "*", Greeter.class))
        .contains("Speller", "nobody published");
    assertFails(Reason.NOT_FOUND, () -> host.run("greeter", "*", "ecco", new byte[1]))
        .contains("ecco", "echo");
    assertFails(Reason.NOT_FOUND, () -> host.update("greter")).contains("greter");
    assertThat(host.describe().slots()).extracting(HostDescription.Slot::leases).containsOnly(0);

    publisher.publish("greeter", "2.0.0");
    assertThat(host.acquire("greeter", "^2", Greeter.class).version()).isEqualTo("2.0.0");
  }

  @Test
  void run_returnsTheResult_orTheFailure() throws IOException {
    publisher.publish("greeter", "1.0.0");
    ComponentHost host = start(builder());

    assertFails(Reason.OPERATION_FAILED, () -> host.run("greeter", "*", "echo", new byte[0]))
        .contains("nothing to echo");
    assertThat(host.run("greeter", "*", "echo", new byte[] {4, 2})).containsExactly(4, 2);
  }

  @Test
  void run_ofWebAssembly_returnsTheResult() throws IOException {
    publisher.publish(
        Declaration.of(new ComponentId("words"), Version.parse("1.0.0"), "mycelium_run", "mycelium")
            .withIsolation(Isolation.WASM),
        Map.of(
            "words.wasm", Path.of("../components/word-count-wasm/bundle/content/word-count.wasm")));

    byte[] result =
        start(builder().grace(Duration.ZERO))
            .run("words", "*", "count", "one two three".getBytes(StandardCharsets.UTF_8));

    assertThat(new String(result, StandardCharsets.UTF_8)).contains("3");
    awaitEvent("slot-unloaded", "words 1.0.0");
  }

  @Test
  void context_hasTheSettings_andNoFacilitiesOfAFleet() throws IOException {
    publisher.publish("greeter", "1.0.0");
    Greeter service =
        greeter(start(builder().configuration("greeter", Map.of("greeting", "hi")))).service();

    assertThat(service.greet("setting").text()).isEqualTo("hi");
    assertThatThrownBy(() -> service.greet("messaging"))
        .hasMessageContaining("NotAvailableException");
  }

  @Test
  void acquireAsync_reportsProgress_andLeavesNoLeaseIfCancelled() throws IOException {
    publisher.publish("greeter", "1.0.0", "large");
    WebFolder web = serve();
    ComponentHost host = start(bare().source(web.address()));
    List<DownloadProgress> progress = new CopyOnWriteArrayList<>();
    web.behave(WebFolder.Conduct.STALLS);

    CompletableFuture<Lease<Greeter>> wanted =
        host.acquireAsync("greeter", "^1", Greeter.class, progress::add);
    host.acquireAsync("greeter", "^1", Greeter.class).cancel(true);
    soon().until(() -> !progress.isEmpty());
    assertThat(wanted).isNotDone();
    web.behave(WebFolder.Conduct.WORKS);

    assertThat(wanted.join().version()).isEqualTo("1.0.0");
    assertThat(progress.getLast().doneBytes())
        .isEqualTo(progress.getLast().totalBytes())
        .isGreaterThan(Publisher.LARGE_BYTES);
    soon().until(() -> host.describe().slots().getFirst().leases() == 1);
    assertThatThrownBy(host.acquireAsync("nobody", "*", Greeter.class)::join)
        .hasCauseInstanceOf(HostException.class);
  }

  @Test
  void memoryLimit_evictsAnIdleComponent_andNoneInUse() throws IOException {
    publisher.publish("greeter", "1.0.0", "heavy");
    publisher.publish("other", "1.0.0", "heavy");
    ComponentHost host = start(builder().memoryLimit(Publisher.HEAVY_BYTES * 3 / 2));
    Lease<Greeter> lease = greeter(host);

    assertFails(Reason.MEMORY, () -> host.acquire("other", "*", Greeter.class))
        .contains("other 1.0.0", "memoryLimit");
    lease.close();

    assertThat(host.acquire("other", "*", Greeter.class).version()).isEqualTo("1.0.0");
    assertThat(awaitEvent("unload-started", "greeter 1.0.0").detail()).contains("memory", "other");
  }

  @Test
  void diskLimit_evictsAnUnusedBundle_andNoneInUse() throws IOException {
    publisher.publish("greeter", "1.0.0", "large");
    publisher.publish("other", "1.0.0", "large");
    ComponentHost host =
        start(builder().diskLimit(Publisher.LARGE_BYTES * 3 / 2).grace(Duration.ZERO));
    Lease<Greeter> lease = greeter(host);

    assertFails(Reason.DISK, () -> host.acquire("other", "*", Greeter.class))
        .contains("other 1.0.0", "diskLimit");
    lease.close();
    awaitEvent("slot-unloaded", "greeter 1.0.0");

    assertThat(host.acquire("other", "*", Greeter.class).version()).isEqualTo("1.0.0");
    awaitEvent("bundle-removed", "greeter 1.0.0");
  }

  @Test
  void keepVersions_keepsOnlyTheNewestBundlesPastTheirRetention() throws IOException {
    publisher.publish("greeter", "1.0.0", "brief");
    publisher.publish("greeter", "1.1.0", "brief");
    ComponentHost host = start(builder().keepVersions(1).grace(Duration.ZERO));
    host.acquire("greeter", "1.1.0", Greeter.class).close();
    awaitEvent("slot-unloaded", "greeter 1.1.0");
    host.acquire("greeter", "1.0.0", Greeter.class).close();

    awaitEvent("bundle-removed", "greeter 1.0.0");
    assertThat(host.describe().bundles())
        .extracting(HostDescription.Bundle::version, HostDescription.Bundle::state)
        .contains(tuple("1.1.0", "CACHED"));
  }

  @Test
  void loads_withoutForcedCollections_waitForNoProof() throws IOException {
    publisher.publish("greeter", "1.0.0");
    ComponentHost host = start(builder().withoutForcedCollections().grace(Duration.ZERO));
    int cycles = 2 * ComponentState.MAX_LIVE_SLOTS;

    for (int i = 1; i <= cycles; i++) {
      int done = i;
      assertThat(served(host)).isEqualTo("1.0.0");
      soon().until(() -> events("unload-started", "greeter 1.0.0").size() == done);
    }

    soon()
        .until(
            () -> {
              System.gc();
              return events("slot-unloaded", "greeter 1.0.0").size() == cycles;
            });
  }
}
