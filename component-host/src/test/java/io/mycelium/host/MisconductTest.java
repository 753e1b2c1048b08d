package io.mycelium.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mycelium.api.ServiceFailedException;
import io.mycelium.host.HostException.Reason;
import io.mycelium.host.sample.Greeter;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class MisconductTest extends HostFixture {
  @Test
  void start_thatThrows_failsTheAcquire_andTheNextOneWorks() throws IOException {
    publisher.publish("greeter", "1.0.0");
    ComponentHost host = start(builder());
    Files.createFile(Files.createDirectories(data("greeter")).resolve("throw-once"));

    assertFails(Reason.LOAD_FAILED, () -> greeter(host))
        .contains("greeter@1.0.0", "no licence file");

    assertThat(served(host)).isEqualTo("1.0.0");
  }

  @Test
  void start_ofTheNewestRelease_thatThrows_namesRemediesThatWork() throws IOException {
    publisher.publish("greeter", "1.0.0");
    publisher.publish("greeter", "1.1.0", "throws");
    ComponentHost host = start(builder());

    assertFails(Reason.LOAD_FAILED, () -> greeter(host))
        .contains("no licence file", "release yank greeter 1.1.0", "older version 1.0.0");

    assertThat(host.acquire("greeter", "1.0.0", Greeter.class).version()).isEqualTo("1.0.0");
    publisher.yank("greeter", "1.1.0");
    host.refresh();
    assertThat(served(host)).isEqualTo("1.0.0");
  }

  @Test
  void start_thatHangs_isGivenUp() throws IOException {
    publisher.publish("greeter", "1.0.0", "hangs");
    ComponentHost host = start(builder().startTimeout(Duration.ofSeconds(4)));

    assertFails(Reason.LOAD_FAILED, () -> greeter(host)).contains("Sample.start", "startTimeout");
  }

  @Test
  void call_thatThrowsOrHangs_failsAlone() throws IOException {
    publisher.publish("greeter", "1.0.0");
    Greeter service = greeter(start(builder().callTimeout(Duration.ofSeconds(5)))).service();

    assertThatThrownBy(() -> service.greet("throw"))
        .isInstanceOf(ServiceFailedException.class)
        .hasMessageContaining("nobody is called that");
    assertThatThrownBy(() -> service.greet("wait"))
        .isInstanceOf(ServiceFailedException.class)
        .hasMessageContaining("took longer than PT5S");
    assertThat(service.greet("Ada").text()).isEqualTo("hello Ada");
  }

  @Test
  void release_withANativeLibrary_getsItsOwnProcess_unlessTheApplicationAllowsIt()
      throws IOException {
    publisher.publish("greeter", "1.0.0", "native");
    String own = Long.toString(ProcessHandle.current().pid());

    ComponentHost host = start(builder());
    assertThat(greeter(host).service().greet("pid").text()).isNotEqualTo(own);
    host.close();

    Greeter allowed = greeter(start(builder().allowNativeCode("greeter"))).service();
    assertThat(allowed.greet("pid").text()).isEqualTo(own);
  }

  @Test
  void process_thatDies_failsItsCall_andIsStartedAgain() throws IOException {
    publisher.publish("greeter", "1.0.0");
    ComponentHost host = start(builder().isolate("greeter"));
    Greeter service = greeter(host).service();
    String first = service.greet("pid").text();

    assertThatThrownBy(() -> service.greet("exit")).isInstanceOf(ServiceFailedException.class);

    long second = Long.parseLong(service.greet("pid").text());
    assertThat(second).isNotIn(Long.parseLong(first), ProcessHandle.current().pid());
    awaitEvent("slot-died", "greeter 1.0.0");
    host.close();
    assertThat(ProcessHandle.of(second)).isEmpty();
  }

  @Test
  void leaks_areReported_andMoveTheComponentIntoAProcessOnceTheyPileUp() throws IOException {
    publisher.publish("greeter", "1.0.0", "leaks");
    ComponentHost host =
        start(builder().grace(Duration.ZERO).unloadDeadline(Duration.ofMillis(100)));
    try {
      var _ = served(host);
      assertThat(awaitEvent("slot-leaked", "greeter 1.0.0").detail())
          .contains("still reachable", "heapDumpsForLeaks", "isolate");
      var _ = served(host);
      awaitEvent("isolation-raised", "greeter 1.0.0");

      Lease<Greeter> lease = greeter(host);
      assertThat(lease.service().greet("pid").text())
          .isNotEqualTo(Long.toString(ProcessHandle.current().pid()));
    } finally {
      endLeaks();
    }

    soon()
        .until(
            () -> {
              System.gc();
              return events("slot-unloaded", "greeter 1.0.0").size() == 2;
            });
  }

  @Test
  void leak_withHeapDumps_isNamedByItsPath() throws IOException {
    publisher.publish("greeter", "1.0.0", "leaks");
    ComponentHost host =
        start(
            builder()
                .grace(Duration.ZERO)
                .unloadDeadline(Duration.ofMillis(100))
                .heapDumpsForLeaks());
    try {
      var _ = served(host);

      assertThat(awaitEvent("slot-leaked", "greeter 1.0.0").detail())
          .contains("java.lang.System.props");
    } finally {
      endLeaks();
    }
  }

  private static void endLeaks() {
    System.getProperties().keySet().removeIf(key -> key.toString().startsWith("sample.leak-"));
  }

  @Test
  void listener_thatThrows_disturbsNoOther() throws IOException {
    publisher.publish("greeter", "1.0.0");

    var _ =
        served(
            start(
                builder()
                    .listener(
                        _ -> {
                          throw new IllegalStateException("a listener's bug");
                        })));

    awaitEvent("lease-granted", "greeter 1.0.0");
  }

  @Test
  void close_underACallThatHangs_stopsTheComponent() throws IOException {
    publisher.publish("greeter", "1.0.0");
    ComponentHost host = start(builder());
    Greeter service = greeter(host).service();
    CompletableFuture<Greeter.Greeting> running =
        CompletableFuture.supplyAsync(() -> service.greet("wait"));
    soon().until(() -> Files.exists(data("greeter").resolve("waiting")));

    host.close();

    assertThat(data("greeter").resolve("stopped")).exists();
    assertThatThrownBy(running::join).hasCauseInstanceOf(ServiceFailedException.class);
    assertThatThrownBy(() -> service.greet("Ada")).hasMessage("the component host is closed");
  }

  @Test
  void close_duringADownload_endsTheWait() throws IOException {
    publisher.publish("greeter", "1.0.0", "large");
    WebFolder web = serve();
    ComponentHost host = start(bare().source(web.address()));
    web.behave(WebFolder.Conduct.STALLS);
    CompletableFuture<Lease<Greeter>> waiting = host.acquireAsync("greeter", "*", Greeter.class);
    awaitEvent("download-started", "greeter 1.0.0");

    host.close();

    assertThatThrownBy(waiting::join).hasMessageContaining("the component host is closed");
    assertThat(served(start(builder()))).isEqualTo("1.0.0");
  }
}
