package io.mycelium.benchmarks.host;

import io.mycelium.benchmarks.component.PluginBaseline;
import io.mycelium.host.ComponentHost;
import io.mycelium.host.Lease;
import java.net.URI;
import java.nio.file.Path;

/** A new JVM that makes one call: the time from {@code main} to its result, and the idle heap. */
final class FirstCall {
  static final String TIME = "time";
  static final String HEAP = "heap";

  private FirstCall() {}

  /** Takes the id of the root key, the source, and the host's directory. */
  static void main(String[] arguments) {
    long begun = System.nanoTime();
    try (ComponentHost host =
            Application.host(arguments[0], URI.create(arguments[1]), Path.of(arguments[2]))
                .start();
        Lease<Echo> lease = Application.acquire(host)) {
      measure(lease.service(), begun);
    }
  }

  /** The same with another plug-in system. */
  static final class OfPeer {
    private OfPeer() {}

    /** Takes the class of the baseline, the plug-in's jar, and a folder. */
    static void main(String[] arguments) throws Exception {
      long begun = System.nanoTime();
      PluginBaseline peer =
          Class.forName(arguments[0])
              .asSubclass(PluginBaseline.class)
              .getConstructor()
              .newInstance();
      PluginBaseline.Plugin plugin =
          Application.plugin(Path.of(arguments[1]), loaded -> measure((Echo) loaded, begun));
      try (PluginBaseline.Plugins plugins = peer.open(Path.of(arguments[2]), plugin)) {
        plugins.cycle();
      }
    }
  }

  private static void measure(Echo service, long begunNanos) {
    Application.call(service);
    Application.report(TIME, Application.millisSince(begunNanos));
    System.gc();
    Runtime jvm = Runtime.getRuntime();
    Application.report(HEAP, (jvm.totalMemory() - jvm.freeMemory()) / 1e6);
  }
}
