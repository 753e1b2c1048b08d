package io.mycelium.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.awaitility.Awaitility.await;

import io.mycelium.host.sample.Greeter;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.assertj.core.api.AbstractStringAssert;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** A publisher's folder, and the hosts that a test starts over it. */
abstract class HostFixture {
  final List<HostEvent> events = new CopyOnWriteArrayList<>();
  private final List<AutoCloseable> opened = new ArrayList<>();
  Path home;
  Path directory;
  Publisher publisher;

  @BeforeEach
  void prepare(@TempDir Path temporary) {
    home = temporary;
    directory = home.resolve("host");
    publisher = new Publisher(home);
  }

  @AfterEach
  void closeAll() throws Exception {
    for (AutoCloseable each : opened.reversed()) {
      each.close();
    }
  }

  /** A host without a source, whose unloads are proven soon. */
  HostBuilder bare() {
    return ComponentHost.builder()
        .trust(Publisher.KEY.id().hex())
        .directory(directory)
        .forcedCollectionsEvery(Duration.ofMillis(100))
        .listener(events::add);
  }

  HostBuilder builder() {
    return bare().source(publisher.folder);
  }

  ComponentHost start(HostBuilder builder) {
    ComponentHost host = builder.start();
    opened.add(host);
    return host;
  }

  WebFolder serve() throws IOException {
    WebFolder web = new WebFolder(publisher.folder);
    opened.add(web);
    return web;
  }

  static Lease<Greeter> greeter(ComponentHost host) {
    return host.acquire("greeter", "^1", Greeter.class);
  }

  /** The version that answers one call under a new lease. */
  static String served(ComponentHost host) {
    try (Lease<Greeter> lease = greeter(host)) {
      return lease.service().greet("Ada").version();
    }
  }

  static AbstractStringAssert<?> assertFails(HostException.Reason reason, ThrowingCallable call) {
    HostException failure = catchThrowableOfType(HostException.class, call);
    assertThat(failure).isNotNull();
    assertThat(failure.reason()).as(failure.getMessage()).isEqualTo(reason);
    return assertThat(failure.getMessage());
  }

  static ConditionFactory soon() {
    return await().pollInterval(Duration.ofMillis(10)).atMost(Duration.ofSeconds(30));
  }

  List<HostEvent> events(String name, String release) {
    return events.stream()
        .filter(event -> event.name().equals("component." + name))
        .filter(event -> release.equals(event.component() + " " + event.version()))
        .toList();
  }

  HostEvent awaitEvent(String name, String release) {
    soon()
        .untilAsserted(
            () -> assertThat(events(name, release)).as("%s in %s", name, events).isNotEmpty());
    return events(name, release).getFirst();
  }

  Path data(String component) {
    return directory.resolve("data").resolve(component);
  }
}
