package io.mycelium.benchmarks;

import io.mycelium.cli.startup.RunFailedException;
import io.mycelium.distribution.Deadline;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/** Concurrent HTTP clients, spread evenly over the servers. Each waits for its last answer. */
final class HttpLoad {
  private static final int CLIENTS = 32;
  private static final int PROGRESS_SECONDS = 5;

  private final List<URI> servers;
  private final Consumer<String> progress;
  private final AtomicInteger bursts = new AtomicInteger();

  HttpLoad(List<URI> servers, Consumer<String> progress) {
    this.servers = List.copyOf(servers);
    this.progress = progress;
  }

  /** The work of one client that is counted and timed. */
  @FunctionalInterface
  interface Call {
    /**
     * Returns when the work has succeeded.
     *
     * @param client a name that no other client of any burst has
     * @param number counts this client's calls from 0
     */
    void run(HttpConnection connection, String client, int number);
  }

  /** The calls a second of a burst, and the time of each call. */
  record Burst(double rate, Samples millis) {}

  /** So many calls from all clients together. */
  Burst count(String step, Call call, int count) {
    return run("%s (%d)".formatted(step, count), call, CLIENTS, times(count));
  }

  /** So many calls, one after the other. */
  Burst alone(String step, Call call, int count) {
    return run("%s (%d)".formatted(step, count), call, 1, times(count));
  }

  /** Calls from all clients, which start no further ones after this time. */
  Burst during(String step, Call call, Duration time) {
    long end = System.nanoTime() + time.toNanos();
    String name = "%s (%d s)".formatted(step, time.toSeconds());
    return run(name, call, CLIENTS, () -> System.nanoTime() - end < 0);
  }

  private static BooleanSupplier times(int count) {
    AtomicInteger left = new AtomicInteger(count);
    return () -> left.getAndDecrement() > 0;
  }

  private Burst run(String step, Call call, int clients, BooleanSupplier goesOn) {
    Clients burst = new Clients(call, goesOn);
    long begun = System.nanoTime();
    List<Double> millis = new ArrayList<>();
    try (ExecutorService threads = Executors.newFixedThreadPool(clients);
        ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor()) {
      var _ =
          timer.scheduleAtFixedRate(
              () -> progress.accept(step + ": " + burst.progress()),
              PROGRESS_SECONDS,
              PROGRESS_SECONDS,
              TimeUnit.SECONDS);
      IntStream.range(0, clients)
          .mapToObj(number -> CompletableFuture.supplyAsync(burst.client(number), threads))
          .toList()
          .forEach(client -> millis.addAll(client.join()));
    } catch (CompletionException e) {
      throw new RunFailedException("%s: %s".formatted(step, e.getMessage()), e);
    }
    double rate = millis.size() * 1e9 / (System.nanoTime() - begun);
    progress.accept("%s: all %d at %d a second".formatted(step, millis.size(), Math.round(rate)));
    return new Burst(rate, Samples.of(millis));
  }

  /** The clients of one burst, which all stop when one has failed. */
  private final class Clients {
    private final int burst = bursts.incrementAndGet();
    private final Call call;
    private final BooleanSupplier goesOn;
    private final AtomicInteger done = new AtomicInteger();
    private final AtomicInteger reported = new AtomicInteger();
    private volatile boolean failed;

    Clients(Call call, BooleanSupplier goesOn) {
      this.call = call;
      this.goesOn = goesOn;
    }

    Supplier<List<Double>> client(int number) {
      return () -> calls(servers.get(number % servers.size()), "bench-" + burst + "-" + number);
    }

    private List<Double> calls(URI server, String client) {
      List<Double> millis = new ArrayList<>();
      try (HttpConnection connection = new HttpConnection(server)) {
        while (!failed && goesOn.getAsBoolean()) {
          long begun = System.nanoTime();
          call.run(connection, client, millis.size());
          millis.add((System.nanoTime() - begun) / 1e6);
          done.incrementAndGet();
        }
        return millis;
      } catch (RuntimeException e) {
        failed = true;
        throw e;
      }
    }

    String progress() {
      int now = done.get();
      return "%d done, %d a second"
          .formatted(now, (now - reported.getAndSet(now)) / PROGRESS_SECONDS);
    }
  }

  /** Waits; an interrupt ends the run. */
  static void pause(Duration time) {
    try {
      Deadline.pause(time);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new RunFailedException("interrupted", e);
    }
  }
}
