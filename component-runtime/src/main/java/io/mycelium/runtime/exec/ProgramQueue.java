package io.mycelium.runtime.exec;

import static io.mycelium.runtime.exec.ProgramSettings.mebibytes;

import io.mycelium.distribution.FairLine;
import io.mycelium.distribution.Lane;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Starts the attempts of a node as the count, the memory and their exclusive devices allow. They
 * start in the order of a {@link FairLine}, except that one that fits may pass one that does not.
 */
final class ProgramQueue {
  /** What an attempt needs besides its place. */
  record Need(long memoryBytes, DeviceLocks.Claim devices) {}

  private final ProgramSettings settings;
  private final Executor threads;

  /** The waiting attempts. Their leases bound their number. */
  private final Map<Runnable, Need> waiting = new HashMap<>();

  /** The devices that the last search could not get, with the reason. */
  private final Map<List<HostOffer>, String> busy = new HashMap<>();

  private final FairLine<Runnable> line = new FairLine<>();

  /** Two for each processor: one runs while the other waits for the kernel or the disk. */
  private final StartPace pace =
      new StartPace(2 * Runtime.getRuntime().availableProcessors(), SupervisedProcess.YOUNG);

  private boolean isPolling;
  private int maxRunning;
  private int running;
  private long reservedBytes;

  ProgramQueue(ProgramSettings settings, Executor threads) {
    this.settings = settings;
    this.threads = threads;
    this.maxRunning = settings.maxRunning();
  }

  StartPace pace() {
    return pace;
  }

  synchronized void limit(int most) {
    maxRunning = most;
    startWhatFits();
  }

  /**
   * Runs an attempt now or later; at its end it must release its devices and call {@link #release}.
   *
   * @param waits is told the reason, before the attempt runs, if it has to wait
   */
  synchronized void add(
      Runnable attempt, Need need, int priority, Lane lane, Consumer<String> waits) {
    waiting.put(attempt, need);
    line.add(attempt, priority, lane, 0);
    startWhatFits();
    if (waiting.containsKey(attempt)) {
      waits.accept(
          "not started: "
              + busy.getOrDefault(need.devices().offers(), obstacle(need.memoryBytes())));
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
    busy.clear();
    boolean isDone;
    do {
      isDone = startUntilOneIsBusy();
    } while (!isDone);
    // Nothing tells a node when another one gives a device back.
    if (!busy.isEmpty() && !isPolling) {
      isPolling = true;
      CompletableFuture.delayedExecutor(DeviceLocks.POLL.toMillis(), TimeUnit.MILLISECONDS, threads)
          .execute(this::poll);
    }
  }

  private synchronized void poll() {
    isPolling = false;
    startWhatFits();
  }

  /** False if an attempt has not got its devices, so that another may take its turn. */
  private boolean startUntilOneIsBusy() {
    long room = settings.totalMemoryBytes() - reservedBytes;
    for (Runnable next : line.nextThatFit(maxRunning - running, room, this::weight)) {
      Need need = Objects.requireNonNull(waiting.get(next));
      Optional<String> refusal = need.devices().take();
      if (refusal.isPresent()) {
        busy.put(need.devices().offers(), refusal.get());
        return false;
      }
      threads.execute(next);
      running++;
      reservedBytes += need.memoryBytes();
      waiting.remove(next);
      line.take(next);
    }
    return true;
  }

  private long weight(Runnable attempt) {
    Need need = Objects.requireNonNull(waiting.get(attempt));
    return busy.containsKey(need.devices().offers()) ? Long.MAX_VALUE : need.memoryBytes();
  }
}
