package io.mycelium.machine.warden;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongSupplier;

/** The time that each node took to start, and the time for which it has been ready. */
final class RunTimes {
  private static final long STEADY_NANOS = Duration.ofSeconds(60).toNanos();

  private static final int CRASHES_OF_A_LOOP = 3;

  private final LongSupplier nanos;
  private final Map<String, Integer> crashes = new HashMap<>();
  private final Map<String, Long> readySince = new HashMap<>();
  private final Map<String, Long> startedAt = new HashMap<>();
  private final Map<String, Duration> startsTook = new HashMap<>();

  RunTimes(LongSupplier nanos) {
    this.nanos = nanos;
  }

  void starting(String name) {
    startsTook.remove(name);
    startedAt.put(name, nanos.getAsLong());
  }

  void ready(String name) {
    long now = nanos.getAsLong();
    readySince.putIfAbsent(name, now);
    crashes.remove(name);
    Long begun = startedAt.remove(name);
    if (begun != null) {
      startsTook.put(name, Duration.ofNanos(now - begun));
    }
  }

  /** Notes the end of a node's process; true if it was ready for long enough to count as steady. */
  boolean ended(String name) {
    Long since = readySince.remove(name);
    startedAt.remove(name);
    return since != null && nanos.getAsLong() - since > STEADY_NANOS;
  }

  /**
   * Notes that a process has ended by itself; true from the third in a row that was never ready.
   */
  boolean keepsCrashing(String name) {
    return crashes.merge(name, 1, Integer::sum) >= CRASHES_OF_A_LOOP;
  }

  /** Zero until the node is ready, and for a process that another warden started. */
  Duration startTook(String name) {
    return startsTook.getOrDefault(name, Duration.ZERO);
  }
}
