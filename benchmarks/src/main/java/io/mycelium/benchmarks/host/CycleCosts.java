package io.mycelium.benchmarks.host;

import io.mycelium.benchmarks.baseline.FelixPlugins;
import io.mycelium.benchmarks.baseline.Pf4jPlugins;
import io.mycelium.benchmarks.component.PluginBaseline;
import io.mycelium.benchmarks.measure.Samples;
import io.mycelium.host.ComponentHost;
import io.mycelium.host.Lease;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.function.IntPredicate;

/** A JVM that times cycles of load, call and unload, in milliseconds. */
final class CycleCosts {
  static final String HOST = "host";
  static final String FELIX = "Felix";
  static final String PF4J = "PF4J";

  private CycleCosts() {}

  @FunctionalInterface
  private interface Cycle {
    void run() throws Exception;
  }

  /**
   * Takes the id of the root key, the source, a folder, the peers' jar, the rounds, and the
   * milliseconds of each.
   */
  static void main(String[] arguments) throws Exception {
    Path folder = Path.of(arguments[2]);
    PluginBaseline.Plugin plugin =
        Application.plugin(Path.of(arguments[3]), loaded -> Application.call((Echo) loaded));
    Semaphore unloads = new Semaphore(0);
    try (ComponentHost host =
            Application.host(arguments[0], URI.create(arguments[1]), folder.resolve(HOST))
                .grace(Duration.ZERO)
                .listener(
                    event -> {
                      if (event.name().equals("component.unload-started")) {
                        unloads.release();
                      }
                    })
                .start();
        PluginBaseline.Plugins felix = new FelixPlugins().open(folder.resolve(FELIX), plugin);
        PluginBaseline.Plugins pf4j = new Pf4jPlugins().open(folder.resolve(PF4J), plugin)) {
      // The first round is a warm-up.
      for (int round = 0; round <= Integer.parseInt(arguments[4]); round++) {
        long begun = System.nanoTime();
        List<Double> ours =
            millisEach(
                () -> cycle(host, unloads),
                _ -> Application.millisSince(begun) < Long.parseLong(arguments[5]));
        // The peers run as many cycles, so that the JIT compiler is as far with them.
        List<Double> ofFelix = millisEach(felix::cycle, done -> done < ours.size());
        List<Double> ofPf4j = millisEach(pf4j::cycle, done -> done < ours.size());
        if (round > 0) {
          Application.report(HOST, Samples.of(ours).median());
          Application.report(FELIX, Samples.of(ofFelix).median());
          Application.report(PF4J, Samples.of(ofPf4j).median());
        }
      }
    }
  }

  /** The rest of the unload counts for the next cycle, whose load waits for it. */
  private static void cycle(ComponentHost host, Semaphore unloads) throws InterruptedException {
    try (Lease<Echo> lease = Application.acquire(host)) {
      Application.call(lease.service());
    }
    unloads.acquire();
  }

  private static List<Double> millisEach(Cycle cycle, IntPredicate goesOn) throws Exception {
    List<Double> each = new ArrayList<>();
    do {
      long begun = System.nanoTime();
      cycle.run();
      each.add(Application.millisSince(begun));
    } while (goesOn.test(each.size()));
    return each;
  }
}
