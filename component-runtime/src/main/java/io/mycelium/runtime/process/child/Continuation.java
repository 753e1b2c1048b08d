package io.mycelium.runtime.process.child;

import io.mycelium.api.TaskId;
import io.mycelium.runtime.RunningTask;
import io.mycelium.runtime.confinement.LeaseFiles;
import io.mycelium.runtime.confinement.NodeLease;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/** Lets the attempts that the node's last lease names run on after the node's JVM has ended. */
final class Continuation {
  /** An attempt that ignores its cancellation for this long ends the whole process. */
  private static final Duration CANCEL_LIMIT = Duration.ofSeconds(1);

  private record Run(TaskId task, long attempt, RunningTask running) {}

  private record Timed(RunningTask running, long untilNanos) {}

  private final Set<Run> runs = ConcurrentHashMap.newKeySet();

  /** Notes an attempt until it ends. */
  void started(TaskId task, long attempt, RunningTask running) {
    Run run = new Run(task, attempt, running);
    runs.add(run);
    var _ = running.result().thenRun(() -> runs.remove(run));
  }

  /**
   * Cancels each attempt when its time is over, and returns when none may run any more.
   *
   * @param mark the mark of this process
   * @return false if an attempt ignores its cancellation, so that the process must end at once
   */
  boolean await(LeaseFiles leases, String mark) {
    long now = System.nanoTime();
    List<NodeLease.Continuing> allowed =
        leases.read().stream()
            .filter(lease -> lease.keptMarks(now).stream().anyMatch(mark::startsWith))
            .flatMap(lease -> lease.continuingAt(now).stream())
            .toList();
    if (allowed.isEmpty()) {
      return true;
    }
    List<Timed> timed = new ArrayList<>();
    runs.forEach(run -> timed.add(new Timed(run.running(), until(run, allowed, now))));
    timed.sort(Comparator.comparingLong(each -> each.untilNanos() - now));
    timed.stream()
        .filter(each -> each.untilNanos() == now)
        .forEach(each -> each.running().cancel());
    for (Timed each : timed) {
      if (!ends(each.running(), each.untilNanos())) {
        each.running().cancel();
        if (!ends(each.running(), each.untilNanos() + CANCEL_LIMIT.toNanos())) {
          return false;
        }
      }
    }
    return true;
  }

  private static long until(Run run, List<NodeLease.Continuing> allowed, long nowNanos) {
    return allowed.stream()
        .filter(each -> each.task().equals(run.task()) && each.attempt() == run.attempt())
        .mapToLong(NodeLease.Continuing::untilNanos)
        .findFirst()
        .orElse(nowNanos);
  }

  private static boolean ends(RunningTask running, long untilNanos) {
    CompletableFuture<Boolean> ended = running.result().thenApply(_ -> true);
    return ended
        .completeOnTimeout(false, Math.max(0, untilNanos - System.nanoTime()), TimeUnit.NANOSECONDS)
        .join();
  }
}
