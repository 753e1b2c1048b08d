package io.mycelium.runtime.exec;

import static io.mycelium.runtime.exec.ProgramSettings.mebibytes;

import io.mycelium.distribution.FairLine;
import io.mycelium.distribution.Lane;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * Starts the attempts of a node as the count and the memory allow. They start in the order of a
 * {@link FairLine}, except that one that fits may pass one that does not.
 */
final class ProgramQueue {
  private final ProgramSettings settings;
  private final Executor threads;

  /** The memory that each waiting attempt asks for. Their leases bound their number. */
  private final Map<Runnable, Long> waiting = new HashMap<>();

  private final FairLine<Runnable> line = new FairLine<>();

  private int maxRunning;
  private int running;
  private long reservedBytes;

  ProgramQueue(ProgramSettings settings, Executor threads) {
    this.settings = settings;
    this.threads = threads;
    this.maxRunning = settings.maxRunning();
  }

  synchronized void limit(int most) {
    maxRunning = most;
    startWhatFits();
  }

  /**
   * Runs an attempt now or later; it must call {@link #release} at its end.
   *
   * @param waits is told the reason, before the attempt runs, if it has to wait
   */
  synchronized void add(
      Runnable attempt, long memoryBytes, int priority, Lane lane, Consumer<String> waits) {
    waiting.put(attempt, memoryBytes);
    line.add(attempt, priority, lane, 0);
    startWhatFits();
    if (waiting.containsKey(attempt)) {
      waits.accept("not started: " + obstacle(memoryBytes));
    }
  }

  private String obstacle(long memoryBytes) {
    String total = mebibytes(settings.totalMemoryBytes());
    if (memoryBytes > settings.totalMemoryBytes()) {
      return "its operation asks for %s, and the programs of this node have %s: lower 'memory' in component.yaml, or raise mycelium.programs.total-memory"
          .formatted(mebibytes(memoryBytes), total);
    }
    return running >= maxRunning
        ? "the node runs %d programs (mycelium.programs.max-running)".formatted(running)
        : "other programs have %s of %s (mycelium.programs.total-memory)"
            .formatted(mebibytes(reservedBytes), total);
  }

  /** The memory with which one more attempt would start at once, and pass none that waits. */
  synchronized long freeBytes() {
    return running < maxRunning && waiting.isEmpty()
        ? settings.totalMemoryBytes() - reservedBytes
        : 0;
  }

  /** Counts a program that exists already, until {@link #release}. */
  synchronized void reserve(long memoryBytes) {
    running++;
    reservedBytes += memoryBytes;
  }

  /** Removes an attempt; false if it has started. */
  synchronized boolean remove(Runnable attempt) {
    line.remove(attempt);
    return waiting.remove(attempt) != null;
  }

  /** Gives back the room of an attempt whose processes have exited. */
  synchronized void release(long memoryBytes) {
    running--;
    reservedBytes -= memoryBytes;
    startWhatFits();
  }

  private void startWhatFits() {
    long room = settings.totalMemoryBytes() - reservedBytes;
    for (Runnable next :
        line.nextThatFit(maxRunning - running, room, each -> waiting.getOrDefault(each, 0L))) {
      threads.execute(next);
      running++;
      reservedBytes += waiting.getOrDefault(next, 0L);
      waiting.remove(next);
      line.take(next);
    }
  }
}
