package io.mycelium.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.mycelium.api.ServiceFailedException;
import io.mycelium.host.sample.Greeter;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;

final class DirectCallsTest extends HostFixture {
  private HostBuilder direct() {
    return builder().directCalls("greeter").grace(Duration.ZERO);
  }

  private static String thread(ComponentHost host) {
    try (Lease<Greeter> lease = greeter(host)) {
      return lease.service().greet("thread").text();
    }
  }

  @Test
  void call_byDefault_runsOnAThreadOfTheComponent() throws IOException {
    publisher.publish("greeter", "1.0.0");

    assertThat(thread(start(builder()))).endsWith("call greet, own loader: true");
  }

  @Test
  void call_runsOnTheCallersThread_andLeavesNothingThere() throws Exception {
    publisher.publish("greeter", "1.0.0");
    ComponentHost host = start(direct());
    try (ExecutorService caller =
        Executors.newSingleThreadExecutor(Thread.ofPlatform().name("caller").factory())) {
      Lease<Greeter> lease = greeter(host);
      Greeter service = lease.service();

      assertThat(caller.submit(() -> service.greet("thread").text()).get())
          .isEqualTo("caller, own loader: true");
      Throwable kept = caller.submit(() -> catchThrowable(() -> service.greet("throw"))).get();
      lease.close();

      awaitEvent("slot-unloaded", "greeter 1.0.0");
      assertThat(kept)
          .isInstanceOf(ServiceFailedException.class)
          .hasMessageContaining("nobody is called that");
    }
  }

  @Test
  void call_ofAReleaseWithAThreadLocal_staysOffTheCallersThread() throws IOException {
    publisher.publish("greeter", "1.0.0", "remembers");

    assertThat(thread(start(direct()))).endsWith("call greet, own loader: true");

    awaitEvent("slot-unloaded", "greeter 1.0.0");
  }

  @Test
  void call_thatHangs_isInterrupted_andItsCallerIsNot() throws IOException {
    publisher.publish("greeter", "1.0.0");
    Greeter service = greeter(start(direct().callTimeout(Duration.ofMillis(200)))).service();

    assertThatThrownBy(() -> service.greet("wait"))
        .isInstanceOf(ServiceFailedException.class)
        .hasMessageContaining("took longer than PT0.2S");
    assertThat(Thread.interrupted()).isFalse();
  }

  @Test
  void call_whoseCallerIsInterrupted_fails_andTheCallerStaysInterrupted() throws Exception {
    publisher.publish("greeter", "1.0.0");
    Greeter service = greeter(start(direct())).service();
    CompletableFuture<String> end = new CompletableFuture<>();
    Thread caller = Thread.ofPlatform().start(() -> end.complete(endOfWait(service)));
    awaitWaiting();

    caller.interrupt();

    assertThat(end.get()).startsWith("interrupted: true").contains("InterruptedException");
  }

  @Test
  void call_whoseWorkerIsInterrupted_fails_andItsCallerIsNot() throws IOException {
    publisher.publish("greeter", "1.0.0");
    Greeter service = greeter(start(direct())).service();

    assertThatThrownBy(() -> service.greet("worker")).isInstanceOf(ServiceFailedException.class);
    assertThat(Thread.interrupted()).isFalse();
  }

  @Test
  void call_ofARevokedRelease_fails_andItsCallerIsNotInterrupted() throws Exception {
    publisher.publish("greeter", "1.0.0");
    ComponentHost host = start(direct());
    Greeter service = greeter(host).service();
    try (ExecutorService caller = Executors.newSingleThreadExecutor()) {
      Future<String> end = caller.submit(() -> endOfWait(service));
      awaitWaiting();

      publisher.revoke("greeter", "1.0.0");
      host.refresh();

      assertThat(end.get()).startsWith("interrupted: false").contains("was withdrawn");
      awaitEvent("slot-unloaded", "greeter 1.0.0");
    }
  }

  private void awaitWaiting() {
    soon().until(() -> Files.exists(data("greeter").resolve("waiting")));
  }

  private static String endOfWait(Greeter service) {
    Throwable failure = catchThrowable(() -> service.greet("wait"));
    return "interrupted: %s, %s".formatted(Thread.currentThread().isInterrupted(), failure);
  }
}
