package io.mycelium.host;

import io.mycelium.runtime.memory.ClassMemory;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The periodic work of a host, on one thread. */
final class Upkeep implements AutoCloseable {
  private static final long MIN_SWEEP_MS = 10;
  private static final long SECOND_MS = 1_000;
  private static final long MINUTE_MS = 60_000;
  private static final Logger LOG = LoggerFactory.getLogger(ComponentHost.class);

  private final ScheduledExecutorService timer =
      Executors.newSingleThreadScheduledExecutor(Threads.platform("component-host-timer"));

  Upkeep(HostSettings.Times times, FollowedLog log, HostDisk disk, Instances instances, Uses uses) {
    long graceMs = times.grace().toMillis();
    long cleanMs = Math.clamp(graceMs, SECOND_MS, MINUTE_MS);
    every(Math.clamp(graceMs / 4, MIN_SWEEP_MS, SECOND_MS), uses::sweep);
    every(Math.min(times.drain().toMillis(), SECOND_MS), instances::endOverdue);
    every(ClassMemory.INTERVAL.toMillis(), instances::evictExcess);
    // The first cleaning waits too, so that a start finds the bundles that it needs.
    every(
        cleanMs,
        () -> {
          instances.findOnDisk();
          disk.clean();
        });
    every(
        times.refresh().toMillis(),
        () -> {
          var _ =
              log.refresh()
                  .whenComplete(
                      (_, _) -> {
                        var _ = uses.followLog();
                      });
        });
  }

  private void every(long periodMs, Runnable work) {
    Runnable guarded =
        () -> {
          try {
            work.run();
          } catch (RuntimeException e) {
            LOG.warn("the upkeep of the host has failed, and is repeated in {} ms", periodMs, e);
          }
        };
    var _ = timer.scheduleWithFixedDelay(guarded, periodMs, periodMs, TimeUnit.MILLISECONDS);
  }

  /** An interrupt would close a file of the cache while it is written. */
  @Override
  public void close() {
    timer.shutdown();
    ComponentHost.awaitEnd(timer);
  }
}
