package io.mycelium.benchmarks.host;

import io.mycelium.host.ComponentHost;
import io.mycelium.host.HostEvent;
import io.mycelium.host.Lease;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/** A JVM in which threads lease and call a component that is loaded, updated and unloaded. */
final class UpdateCycles {
  static final String LOADS = "loads";
  static final String UPDATES = "updates";
  static final String CALLS = "calls";
  static final String FAILED = "failed calls";
  static final String LEAKED = "leaked class loaders";

  private static final int THREADS = 8;
  private static final int LOADS_AN_UPDATE = 100;
  private static final int CALLS_A_LEASE = 3;
  private static final int SHOWN_FAILURES = 5;
  private static final Duration PROOF_LIMIT = Duration.ofMinutes(1);

  private final AtomicInteger loads = new AtomicInteger();
  private final Semaphore proofs = new Semaphore(0);
  private final AtomicLong calls = new AtomicLong();
  private final AtomicLong failed = new AtomicLong();
  private final EchoReleases releases;
  private int updates;
  private volatile boolean isUpdating;

  private UpdateCycles(EchoReleases releases) {
    this.releases = releases;
  }

  /** Takes the component's jar, a folder, and the number of loads. */
  static void main(String[] arguments) throws Exception {
    Path folder = Path.of(arguments[1]);
    new UpdateCycles(new EchoReleases(Path.of(arguments[0]), folder))
        .run(folder.resolve("host"), Integer.parseInt(arguments[2]));
  }

  private void run(Path directory, int wanted) throws Exception {
    var _ = releases.publish(version(), 0);
    try (ComponentHost host =
            Application.host(releases.rootKeyId(), releases.folder().toUri(), directory)
                .grace(Duration.ZERO)
                .forcedCollectionsEvery(Duration.ofSeconds(1))
                .listener(this::count)
                .start();
        ExecutorService threads = Executors.newFixedThreadPool(THREADS)) {
      Callable<Boolean> use = () -> use(host, version());
      while (loads.get() < wanted) {
        if (loads.get() > updates * LOADS_AN_UPDATE) {
          update(host, threads);
        }
        join(threads.invokeAll(Collections.nCopies(THREADS, use)));
      }
      // The calling threads still live, so that what they hold counts.
      int proven = 0;
      while (proven < loads.get() && proofs.tryAcquire(PROOF_LIMIT.toSeconds(), TimeUnit.SECONDS)) {
        proven++;
      }
      Application.report(LOADS, loads.get());
      Application.report(UPDATES, updates);
      Application.report(CALLS, (double) calls.get());
      Application.report(FAILED, (double) failed.get());
      Application.report(LEAKED, loads.get() - proven);
    }
  }

  private void count(HostEvent event) {
    if (event.name().equals("component.slot-activated")) {
      loads.incrementAndGet();
    } else if (event.name().equals("component.slot-unloaded")) {
      proofs.release();
    }
  }

  private String version() {
    return "1.0." + updates;
  }

  /** Moves to a new release while all threads call. */
  private void update(ComponentHost host, ExecutorService threads)
      throws IOException, InterruptedException, ExecutionException {
    updates++;
    var _ = releases.publish(version(), 0);
    isUpdating = true;
    List<Future<Boolean>> callers =
        Stream.generate(() -> threads.submit(() -> useDuringUpdate(host))).limit(THREADS).toList();
    try {
      host.update(Application.COMPONENT);
    } finally {
      isUpdating = false;
    }
    join(callers);
  }

  private boolean useDuringUpdate(ComponentHost host) {
    while (isUpdating) {
      var _ = use(host, "");
    }
    return true;
  }

  /**
   * Takes one lease for a few calls.
   *
   * @param version the one that must answer; empty for any
   */
  private boolean use(ComponentHost host, String version) {
    try (Lease<Echo> lease = Application.acquire(host)) {
      for (int i = 0; i < CALLS_A_LEASE; i++) {
        calls.incrementAndGet();
        String answer = lease.service().version();
        if (!version.isEmpty() && !version.equals(answer)) {
          throw new IllegalStateException(answer + " has answered after the update to " + version);
        }
      }
      return true;
    } catch (RuntimeException e) {
      if (failed.incrementAndGet() <= SHOWN_FAILURES) {
        System.out.println("a call has failed: " + e);
      }
      return false;
    }
  }

  /** Ends the run if no thread got an answer, since it would never reach its number of loads. */
  private static void join(List<Future<Boolean>> callers)
      throws InterruptedException, ExecutionException {
    boolean isAnswered = false;
    for (Future<Boolean> caller : callers) {
      isAnswered |= caller.get();
    }
    if (!isAnswered) {
      throw new IllegalStateException("the calls of all threads have failed");
    }
  }
}
