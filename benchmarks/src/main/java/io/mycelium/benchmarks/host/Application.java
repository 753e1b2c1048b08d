package io.mycelium.benchmarks.host;

import io.mycelium.benchmarks.component.PluginBaseline;
import io.mycelium.host.ComponentHost;
import io.mycelium.host.HostBuilder;
import io.mycelium.host.Lease;
import java.net.URI;
import java.nio.file.Path;

/** The code that the measuring JVMs share. */
final class Application {
  static final String COMPONENT = "echo";

  /** A name, since that class is not on an application's class path. */
  static final String MAIN_CLASS = "io.mycelium.benchmarks.host.EchoComponent";

  /** Begins each line of output that has a sample. */
  static final String SAMPLE = "sample\t";

  static final String TEXT = "a short string";

  private Application() {}

  static HostBuilder host(String rootKeyId, URI source, Path directory) {
    return ComponentHost.builder().trust(rootKeyId).source(source).directory(directory);
  }

  static Lease<Echo> acquire(ComponentHost host) {
    return host.acquire(COMPONENT, "^1", Echo.class);
  }

  static PluginBaseline.Plugin plugin(Path jar, PluginBaseline.Use use) {
    return new PluginBaseline.Plugin(jar, MAIN_CLASS, use);
  }

  /** Makes one call, and checks its answer. */
  static void call(Echo service) {
    if (!TEXT.equals(service.echo(TEXT))) {
      throw new IllegalStateException("the component has given a wrong answer");
    }
  }

  /** Passes one sample of a quantity to the benchmark's own JVM. */
  static void report(String quantity, double value) {
    System.out.println(SAMPLE + quantity + "\t" + value);
  }

  static double millisSince(long nanos) {
    return (System.nanoTime() - nanos) / 1e6;
  }
}
