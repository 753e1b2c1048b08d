package io.mycelium.host;

import io.mycelium.host.sample.Greeter;
import java.net.URI;
import java.nio.file.Path;
import java.security.Security;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** An application that tests start in a JVM without flags. It prints what it has seen. */
public final class Application {
  private Application() {}

  /** The arguments are the root, the source and the directory, and then components to isolate. */
  public static void main(String[] arguments) throws Exception {
    Set<Object> before = globals();
    CountDownLatch unloaded = new CountDownLatch(1);
    HostBuilder builder =
        ComponentHost.builder()
            .trust(arguments[0])
            .source(URI.create(arguments[1]))
            .directory(Path.of(arguments[2]))
            .grace(Duration.ZERO)
            .listener(
                event -> {
                  if (event.name().equals("component.slot-unloaded")) {
                    unloaded.countDown();
                  }
                });
    Stream.of(arguments).skip(3).forEach(builder::isolate);
    try (ComponentHost host = builder.start()) {
      try (Lease<Greeter> lease = host.acquire("greeter", "^1", Greeter.class)) {
        IO.println(lease.service().greet("Ada").text());
      }
      IO.println("proven: " + unloaded.await(20, TimeUnit.SECONDS));
    }
    // The runtime's threads end just after they are told to.
    for (Thread thread : Thread.getAllStackTraces().keySet()) {
      if (thread.getName().matches("component-.*|unload-proof|HttpClient-.*")) {
        var _ = thread.join(Duration.ofSeconds(5));
      }
    }
    Set<Object> changed = globals();
    changed.removeAll(before);
    IO.println("changed: " + changed);
  }

  /**
   * The JVM's properties, security providers and threads, without those that the JDK adds itself.
   */
  private static Set<Object> globals() {
    Set<Object> all = new HashSet<>(System.getProperties().keySet());
    all.remove("user.timezone");
    all.addAll(List.of(Security.getProviders()));
    Thread.getAllStackTraces().keySet().stream()
        .map(Thread::getName)
        .filter(
            name ->
                !name.matches(
                    "ForkJoinPool.*|VirtualThread-.*|.*Poller.*|Cleaner-.*|process reaper.*|CompletableFutureDelay.*"))
        .forEach(all::add);
    return all;
  }
}
