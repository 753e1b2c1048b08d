package io.mycelium.runtime.exec;

import static io.mycelium.runtime.exec.ProgramSettings.mebibytes;

import io.mycelium.distribution.Deadline;
import io.mycelium.distribution.FairLine;
import io.mycelium.distribution.Lane;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Starts the attempts of a node as the count, the memory, their exclusive devices and the pace
 * allow. They start in the order of a {@link FairLine}, except that one that fits may pass one that
 * does not.
 */
final class ProgramQueue {
  /** What an attempt needs besides its place. */
  record Need(long memoryBytes, DeviceLocks.Claim devices) {}

  /**
   * Limits how many young programs run at once. Short programs that crowd the processors would all
   * last long enough to be watched and measured, which costs more than they do. An older program
   * does not count, so a start waits only briefly.
   */
  record Pace(int most, Duration youth) {
    /** Two for each processor: one runs while the other waits for the kernel or the disk. */
    static final Pace OF_NODE =
        new Pace(2 * Runtime.getRuntime().availableProcessors(), SupervisedProcess.YOUNG);
  }

  private static final Duration PACE_POLL = Duration.ofMillis(10);

  private final ProgramSettings settings;
  private final Pace pace;
  private final Executor threads;

  /** The waiting attempts. Their leases bound their number. */
  private final Map<Runnable, Need> waiting = new HashMap<>();

  /** The devices that the last search could not get, with the reason. */
  private final Map<List<HostOffer>, String> busy = new HashMap<>();

  private final FairLine<Runnable> line = new FairLine<>();

  /** The waiting attempts that only the pace holds back, with the receivers of another reason. */
  private final Map<Runnable, Consumer<String>> due = new LinkedHashMap<>();

  /** The attempts that count for the pace, until their end or that of their youth. */
  private final Map<Runnable, Deadline> young = new HashMap<>();

  private Deadline nextPoll = Deadline.after(Duration.ZERO);
  private int maxRunning;
  private int running;
  private long reservedBytes;

  ProgramQueue(ProgramSettings settings, Pace pace, Executor threads) {
    this.pace = pace;
    this.settings = settings;
    this.threads = threads;
    this.maxRunning = settings.maxRunning();
  }

  synchronized void limit(int most) {
    maxRunning = most;
    startWhatFits();
  }

  /**
   * Runs an attempt now or later; at its end it must release its devices and call {@link #ended}.
   *
   * @param waits is told the reason, before the attempt runs, if it has to wait for more than the
   *     pace
   */
  synchronized void add(
      Runnable attempt, Need need, int priority, Lane lane, Consumer<String> waits) {
    waiting.put(attempt, need);
    line.add(attempt, priority, lane, 0);
    due.put(attempt, waits);
    startWhatFits();
    if (due.containsKey(attempt)
        && (promised() > maxRunning || promisedBytes() > settings.totalMemoryBytes())) {
      due.remove(attempt);
      tell(attempt, waits);
    }
  }

  /** How many attempts run, or will in a moment. */
  private int promised() {
    return running + due.size();
  }

  private long promisedBytes() {
    return reservedBytes
        + due.keySet().stream().mapToLong(each -> needOf(each).memoryBytes()).sum();
  }

  private void tell(Runnable attempt, Consumer<String> waits) {
    Need need = needOf(attempt);
    waits.accept(
        "not started: " + busy.getOrDefault(need.devices().offers(), obstacle(need.memoryBytes())));
  }

  private String obstacle(long memoryBytes) {
    String total = mebibytes(settings.totalMemoryBytes());
    if (memoryBytes > settings.totalMemoryBytes()) {
      return "it asks for %s, and the programs of this node have %s: lower the task's --memory or 'memory' in component.yaml, or raise mycelium.programs.total-memory"
          .formatted(mebibytes(memoryBytes), total);
    }
    return promised() >= maxRunning
        ? "the node runs %d programs (mycelium.programs.max-running)".formatted(promised())
        : "other programs have %s of %s (mycelium.programs.total-memory)"
            .formatted(mebibytes(promisedBytes()), total);
  }

  /** The memory with which one more attempt would start at once, and pass none that waits. */
  synchronized long freeBytes() {
    return promised() < maxRunning && waiting.size() == due.size()
        ? Math.max(0, settings.totalMemoryBytes() - promisedBytes())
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
    due.remove(attempt);
    return waiting.remove(attempt) != null;
  }

  /** Gives back the room of an attempt whose processes have exited. */
  synchronized void ended(Runnable attempt, long memoryBytes) {
    young.remove(attempt);
    release(memoryBytes);
  }

  /** Gives back the room of {@link #reserve}. */
  synchronized void release(long memoryBytes) {
    running--;
    reservedBytes -= memoryBytes;
    startWhatFits();
  }

  private synchronized void startWhatFits() {
    busy.clear();
    young.values().removeIf(Deadline::isOver);
    boolean isDone;
    do {
      isDone = startUntilOneIsBusy();
    } while (!isDone);
    if (young.size() >= pace.most() && !waiting.isEmpty()) {
      pollWithin(PACE_POLL);
      return;
    }
    // The pace has a place, so all that still wait lack something else.
    Map<Runnable, Consumer<String>> held = new LinkedHashMap<>(due);
    due.clear();
    held.forEach(this::tell);
    // Nothing tells a node when another one gives a device back.
    if (!busy.isEmpty()) {
      pollWithin(DeviceLocks.POLL);
    }
  }

  private void pollWithin(Duration time) {
    if (nextPoll.isOver() || nextPoll.left().compareTo(time) > 0) {
      nextPoll = Deadline.after(time);
      CompletableFuture.delayedExecutor(time.toNanos(), TimeUnit.NANOSECONDS, threads)
          .execute(this::startWhatFits);
    }
  }

  /** False if an attempt has not got its devices, so that another may take its turn. */
  private boolean startUntilOneIsBusy() {
    long room = settings.totalMemoryBytes() - reservedBytes;
    int places = Math.min(maxRunning - running, pace.most() - young.size());
    for (Runnable next : line.nextThatFit(places, room, this::weight)) {
      Need need = needOf(next);
      Optional<String> refusal = need.devices().take();
      if (refusal.isPresent()) {
        busy.put(need.devices().offers(), refusal.get());
        return false;
      }
      threads.execute(next);
      running++;
      reservedBytes += need.memoryBytes();
      young.put(next, Deadline.after(pace.youth()));
      waiting.remove(next);
      due.remove(next);
      line.take(next);
    }
    return true;
  }

  private long weight(Runnable attempt) {
    Need need = needOf(attempt);
    return busy.containsKey(need.devices().offers()) ? Long.MAX_VALUE : need.memoryBytes();
  }

  private Need needOf(Runnable attempt) {
    return Objects.requireNonNull(waiting.get(attempt));
  }
}
