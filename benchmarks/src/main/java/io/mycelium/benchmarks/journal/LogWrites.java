package io.mycelium.benchmarks.journal;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.mycelium.benchmarks.fixture.BareStore;
import io.mycelium.benchmarks.fixture.DurableCommand;
import io.mycelium.benchmarks.measure.Row;
import io.mycelium.benchmarks.measure.Samples;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/** Persisted commands of many entities at once, against bare conditional inserts of their bytes. */
final class LogWrites {
  private static final int ENTITIES = 200;
  private static final int EVENT_BYTES = 400;
  private static final Duration ROUND = Duration.ofSeconds(2);
  private static final int WARM_UP_ROUNDS = 2;

  private LogWrites() {}

  static List<Row> measure(String name, BareStore store, int rounds, Consumer<String> status) {
    byte[] event = new byte[EVENT_BYTES];
    new SplittableRandom(1).nextBytes(event);
    ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "bench", config(store));
    try {
      List<Runnable> commands = new ArrayList<>();
      List<Runnable> inserts = new ArrayList<>();
      for (int i = 0; i < ENTITIES; i++) {
        DurableCommand command = new DurableCommand(system);
        commands.add(() -> command.write(event));
        String id = "bare-" + i;
        AtomicLong stored = new AtomicLong();
        inserts.add(() -> store.insert(id, stored.incrementAndGet(), event));
      }
      List<Double> ours = new ArrayList<>();
      List<Double> bare = new ArrayList<>();
      for (int round = 1 - WARM_UP_ROUNDS; round <= rounds; round++) {
        status.accept(
            round < 1 ? "writing, warm-up" : "writing, round %d of %d".formatted(round, rounds));
        double bareMicros = microsEach(inserts);
        double ourMicros = microsEach(commands);
        if (round >= 1) {
          bare.add(bareMicros);
          ours.add(ourMicros);
        }
      }
      return List.of(
          Row.limitedRatio(
              LogBench.BENCH,
              name + ": persisted command of 200 entities, by a bare insert",
              new Row.Compared("us", Samples.of(ours).median(), Samples.of(bare).median()),
              LogBench.MAX_TIME_RATIO),
          Row.beside(
              LogBench.BENCH,
              name + ": the same as a rate",
              "1/s",
              1e6 / Samples.of(ours).median(),
              1e6 / Samples.of(bare).median()));
    } finally {
      system.terminate();
      system.getWhenTerminated().toCompletableFuture().join();
    }
  }

  private static Config config(BareStore store) {
    return ConfigFactory.parseMap(
            Map.of(
                "pekko.actor.provider", "local",
                "pekko.loglevel", "WARNING",
                "pekko.persistence.journal.plugin", "mycelium.persistence.journal",
                "pekko.persistence.snapshot-store.plugin", "mycelium.persistence.snapshot-store",
                "mycelium.journal.timeout", "30s",
                "mycelium.journal.connection-file", store.connectionFile().toString()))
        .withFallback(ConfigFactory.load());
  }

  /** Repeats each write on a thread of its own; returns the elapsed time by the writes done. */
  private static double microsEach(List<Runnable> writers) {
    LongAdder done = new LongAdder();
    long begun = System.nanoTime();
    try (ExecutorService threads = Executors.newCachedThreadPool()) {
      writers.stream()
          .map(
              writer ->
                  CompletableFuture.runAsync(
                      () -> {
                        do {
                          writer.run();
                          done.increment();
                        } while (System.nanoTime() - begun < ROUND.toNanos());
                      },
                      threads))
          .toList()
          .forEach(CompletableFuture::join);
    }
    return (System.nanoTime() - begun) / 1e3 / done.sum();
  }
}
