package io.mycelium.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mycelium.api.ServiceFailedException;
import io.mycelium.host.HostException.Reason;
import io.mycelium.host.sample.Greeter;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class UpdatesTest extends HostFixture {
  @BeforeEach
  void publishFirst() throws IOException {
    publisher.publish("greeter", "1.0.0");
  }

  @Test
  void manualPolicy_keepsTheVersionAcrossRestarts_untilAnUpdate() throws IOException {
    try (ComponentHost first = builder().start()) {
      assertThat(served(first)).isEqualTo("1.0.0");
    }
    publisher.publish("greeter", "1.1.0");
    publisher.publish("greeter", "2.0.0");
    ComponentHost host = start(builder());

    assertThat(host.acquire("greeter", "^2", Greeter.class).version()).isEqualTo("2.0.0");
    assertThat(served(host)).isEqualTo("1.0.0");
    host.update("greeter");
    assertThat(served(host)).isEqualTo("1.1.0");
  }

  @Test
  void manualPolicy_keepsTheDependencies_untilTheyAreUpdated() throws IOException {
    publisher.publish("speller", "1.0.0", "speller");
    publisher.publish("greeter", "1.1.0", "spells");
    ComponentHost host = start(builder());
    Greeter service = greeter(host).service();
    publisher.publish("speller", "1.1.0", "speller");
    publisher.publish("rival", "9.0.0", "speller");

    host.refresh();
    assertThat(service.greet("Ada").text()).isEqualTo("hello Ada by 1.0.0");
    host.update("speller");
    assertThat(service.greet("Ada").text()).isEqualTo("hello Ada by 1.1.0");
    assertThat(events("load-started", "greeter 1.1.0")).hasSize(1);
  }

  @ParameterizedTest
  @CsvSource({"MANUAL, 1.0.0", "PATCH, 1.0.1", "MINOR, 1.1.0", "ALWAYS, 2.0.0"})
  void policy_movesAnOpenLeaseAsFarAsItSays(UpdatePolicy policy, String version)
      throws IOException {
    ComponentHost host = start(builder().updates(policy));
    Lease<Greeter> lease = host.acquire("greeter", "*", Greeter.class);
    for (String each : List.of("1.0.1", "1.1.0", "2.0.0")) {
      publisher.publish("greeter", each);
    }

    host.refresh();

    assertThat(lease.service().greet("Ada").version()).isEqualTo(version);
  }

  @Test
  void update_letsARunningCallFinishOnTheOldVersion() throws IOException {
    ComponentHost host = start(builder());
    Greeter service = greeter(host).service();
    CompletableFuture<Greeter.Greeting> running =
        CompletableFuture.supplyAsync(() -> service.greet("wait"));
    soon().until(() -> Files.exists(data("greeter").resolve("waiting")));
    publisher.publish("greeter", "1.1.0");

    host.update("greeter");

    assertThat(service.greet("Ada").version()).isEqualTo("1.1.0");
    assertThat(events("unload-started", "greeter 1.0.0")).isEmpty();
    Files.createFile(data("greeter").resolve("go"));
    assertThat(running.join()).isEqualTo(new Greeter.Greeting("greeter", "1.0.0", "waited"));
    awaitEvent("slot-unloaded", "greeter 1.0.0");
  }

  @Test
  void updates_underEightCallers_failNoCallAndLeakNoLoader() throws Exception {
    ComponentHost host = start(builder().grace(Duration.ZERO));
    int updates = 12;
    AtomicBoolean isOver = new AtomicBoolean();
    assertThat(served(host)).isEqualTo("1.0.0");

    try (ExecutorService threads = Executors.newFixedThreadPool(8)) {
      List<Future<?>> callers = new ArrayList<>();
      try {
        for (int i = 0; i < 8; i++) {
          callers.add(
              threads.submit(
                  () -> {
                    while (!isOver.get()) {
                      var _ = served(host);
                    }
                  }));
        }
        for (int i = 1; i <= updates; i++) {
          publisher.publish("greeter", "1.%d.0".formatted(i));
          host.update("greeter");
          assertThat(served(host)).isEqualTo("1.%d.0".formatted(i));
        }
      } finally {
        isOver.set(true);
      }
      for (Future<?> caller : callers) {
        caller.get();
      }
    }

    soon().until(() -> count("slot-unloaded") == count("load-started"));
    assertThat(count("load-started")).isGreaterThan(updates);
  }

  private long count(String name) {
    return events.stream().filter(event -> event.name().equals("component." + name)).count();
  }

  @Test
  void update_thatFailsToStart_leavesTheOldVersionInUse() throws IOException {
    try (ComponentHost host = builder().updates(UpdatePolicy.ALWAYS).start()) {
      Greeter service = greeter(host).service();
      publisher.publish("greeter", "1.1.0", "throws");
      host.refresh();
      host.refresh();
      awaitEvent("load-failed", "greeter 1.1.0");
      assertThat(events("load-started", "greeter 1.1.0")).hasSize(1);

      assertFails(Reason.LOAD_FAILED, () -> host.update("greeter")).contains("no licence file");
      assertThat(service.greet("Ada").version()).isEqualTo("1.0.0");
    }

    assertThat(served(start(builder().updates(UpdatePolicy.ALWAYS)))).isEqualTo("1.0.0");
  }

  @Test
  void component_defersAnAutomaticUpdate_butNotOneThatIsAskedFor() throws IOException {
    publisher.publish("greeter", "1.1.0", "defers");
    ComponentHost host = start(builder().updates(UpdatePolicy.ALWAYS));
    Lease<Greeter> lease = greeter(host);
    publisher.publish("greeter", "1.2.0");

    host.refresh();

    assertThat(lease.version()).isEqualTo("1.1.0");
    awaitEvent("update-deferred", "greeter 1.1.0");
    host.update("greeter");
    assertThat(lease.version()).isEqualTo("1.2.0");
  }

  @Test
  void yank_movesAnOpenLeaseBack_atTheNextRefresh() throws IOException {
    publisher.publish("greeter", "1.1.0");
    Lease<Greeter> lease = greeter(start(builder().refreshEvery(Duration.ofMillis(50))));

    publisher.yank("greeter", "1.1.0");

    awaitEvent("slot-unloaded", "greeter 1.1.0");
    assertThat(lease.service().greet("Ada").version()).isEqualTo("1.0.0");
  }

  @Test
  void yank_withoutAReplacement_refusesNewLeases_andServesOpenOnes() throws IOException {
    ComponentHost host = start(builder());
    Greeter service = greeter(host).service();
    publisher.yank("greeter", "1.0.0");
    host.refresh();

    assertThat(service.greet("Ada").version()).isEqualTo("1.0.0");
    assertFails(Reason.WITHDRAWN, () -> greeter(host)).contains("greeter 1.0.0", "yanked", "a bug");
  }

  @Test
  void yank_withoutAReplacement_endsOpenLeasesAtTheDeadline() throws IOException {
    ComponentHost host = start(builder().drainDeadline(Duration.ofMillis(100)));
    Greeter service = greeter(host).service();
    publisher.yank("greeter", "1.0.0");
    host.refresh();

    awaitEvent("slot-unloaded", "greeter 1.0.0");
    assertFails(Reason.WITHDRAWN, () -> service.greet("Ada"));
  }

  @Test
  void revocation_endsRunningCalls_andTheLeaseGoesOnWithTheNextRelease() throws IOException {
    ComponentHost host = start(builder());
    Greeter service = greeter(host).service();
    CompletableFuture<Greeter.Greeting> running =
        CompletableFuture.supplyAsync(() -> service.greet("wait"));
    soon().until(() -> Files.exists(data("greeter").resolve("waiting")));

    publisher.revoke("greeter", "1.0.0");
    host.refresh();

    assertFails(Reason.WITHDRAWN, () -> service.greet("Ada")).contains("revoked", "a back door");
    assertThatThrownBy(running::join).hasCauseInstanceOf(ServiceFailedException.class);
    publisher.publish("greeter", "1.0.1");
    assertThat(service.greet("Ada").version()).isEqualTo("1.0.1");
  }
}
