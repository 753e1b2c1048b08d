package io.mycelium.benchmarks.host;

import io.mycelium.benchmarks.baseline.FelixHandles;
import io.mycelium.benchmarks.baseline.Pf4jHandles;
import io.mycelium.benchmarks.baseline.Pf4jPlugins;
import io.mycelium.benchmarks.component.HandleBaseline;
import io.mycelium.benchmarks.component.PluginBaseline;
import io.mycelium.host.ComponentHost;
import io.mycelium.host.Lease;
import java.net.URI;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.IntConsumer;
import java.util.stream.Stream;

/** A JVM that times leases and calls of a loaded component, in nanoseconds. */
final class CallCosts {
  static final String LEASE = "lease";
  static final String FELIX_LOOKUP = "Felix's lookup";
  static final String FELIX_KEPT = "Felix's kept reference";
  static final String PF4J_LOOKUP = "PF4J's lookup";
  static final String ON_TWO = " on two threads";
  static final String CALL = "call";
  static final String VIRTUAL_CALL = "call from a virtual thread";
  static final String DIRECT_CALL = "direct call";
  static final String PLAIN_CALL = "plain call";

  /** The operations between two readings of the clock. */
  private static final int BATCH = 1_000;

  private final long roundNanos;
  private final Map<String, Callable<Double>> measures = new LinkedHashMap<>();

  private CallCosts(long roundMs) {
    roundNanos = roundMs * 1_000_000;
  }

  /**
   * Takes the id of the root key, the source, a folder, the peers' jar, the rounds, and the
   * milliseconds of each.
   */
  static void main(String[] arguments) throws Exception {
    URI source = URI.create(arguments[1]);
    Path folder = Path.of(arguments[2]);
    CallCosts costs = new CallCosts(Long.parseLong(arguments[5]));
    PluginBaseline.Plugin plugin =
        Application.plugin(
            Path.of(arguments[3]),
            loaded -> {
              costs.add(PLAIN_CALL, times -> callPlainly((Echo) loaded, times));
              costs.run(Integer.parseInt(arguments[4]));
            });
    try (ComponentHost host = Application.host(arguments[0], source, folder.resolve("a")).start();
        ComponentHost direct =
            Application.host(arguments[0], source, folder.resolve("b"))
                .directCalls(Application.COMPONENT)
                .start();
        Lease<Echo> lease = Application.acquire(host);
        Lease<Echo> directLease = Application.acquire(direct);
        HandleBaseline.Handles felix = new FelixHandles().open(folder.resolve("felix"));
        HandleBaseline.Handles pf4j = new Pf4jHandles().open(folder.resolve("pf4j"));
        PluginBaseline.Plugins plugins = new Pf4jPlugins().open(folder.resolve("c"), plugin)) {
      costs.addOnOneAndTwo(LEASE, times -> lease(host, times));
      costs.addOnOneAndTwo(FELIX_LOOKUP, felix::lookUpAndGiveBack);
      costs.addOnOneAndTwo(FELIX_KEPT, felix::takeAndGiveBack);
      costs.addOnOneAndTwo(PF4J_LOOKUP, pf4j::lookUpAndGiveBack);
      costs.add(CALL, times -> call(lease.service(), times));
      costs.add(VIRTUAL_CALL, Thread.ofVirtual(), 1, times -> call(lease.service(), times));
      costs.add(DIRECT_CALL, times -> call(directLease.service(), times));
      plugins.cycle();
    }
  }

  private static void lease(ComponentHost host, int times) {
    for (int i = 0; i < times; i++) {
      Application.acquire(host).close();
    }
  }

  private static void call(Echo service, int times) {
    for (int i = 0; i < times; i++) {
      Application.call(service);
    }
  }

  /** The argument is read anew for each call, so that the compiler can't drop the loop. */
  private static void callPlainly(Echo service, int times) {
    for (int i = 0; i < times; i++) {
      if (service.echo(Thread.currentThread().getName()).isEmpty()) {
        throw new IllegalStateException("the plug-in has given a wrong answer");
      }
    }
  }

  private void addOnOneAndTwo(String name, IntConsumer work) {
    add(name, work);
    add(name + ON_TWO, Thread.ofPlatform(), 2, work);
  }

  private void add(String name, IntConsumer work) {
    add(name, Thread.ofPlatform(), 1, work);
  }

  private void add(String name, Thread.Builder kind, int threads, IntConsumer work) {
    measures.put(name, () -> nanosEach(kind, threads, work));
  }

  /** The first round is a warm-up. */
  private void run(int rounds) throws Exception {
    for (int round = 0; round <= rounds; round++) {
      for (Map.Entry<String, Callable<Double>> each : measures.entrySet()) {
        double nanos = each.getValue().call();
        if (round > 0) {
          Application.report(each.getKey(), nanos);
        }
      }
    }
  }

  /** The mean time that a thread needs for one operation. */
  private double nanosEach(Thread.Builder kind, int threads, IntConsumer work) throws Exception {
    try (ExecutorService pool = Executors.newThreadPerTaskExecutor(kind.factory())) {
      long begun = System.nanoTime();
      List<Future<Long>> counts =
          Stream.generate(() -> pool.submit(() -> repeat(work, begun))).limit(threads).toList();
      long operations = 0;
      for (Future<Long> count : counts) {
        operations += count.get();
      }
      return (double) (System.nanoTime() - begun) * threads / operations;
    }
  }

  private long repeat(IntConsumer work, long begunNanos) {
    long operations = 0;
    do {
      work.accept(BATCH);
      operations += BATCH;
    } while (System.nanoTime() - begunNanos < roundNanos);
    return operations;
  }
}
