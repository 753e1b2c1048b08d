package io.mycelium.actors.job;

import io.mycelium.actors.placement.Processors;
import io.mycelium.actors.task.TaskReply;
import io.mycelium.actors.task.body.Work;
import io.mycelium.runtime.AttemptUsage;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Objects;

/**
 * Tells whether short items of a job or a step end in quick succession. More of them then stay
 * open, so that they share the forced writes of the journal and of their outputs. Thread-safe.
 */
public final class ItemPace {
  /** With half as many, the forced writes still cost more than the items. */
  private static final int GROUP_SIZE = 64;

  private static final int MIN_ENDS = 16;
  private static final long WINDOW_MS = 1_000;

  private final Deque<Long> endsMs = new ArrayDeque<>();

  /**
   * Notes the end of a short task. One with a time limit does not count, since its wait behind the
   * others would use that up. Nor does one that reserves processors, which it would wait for.
   */
  public synchronized void saw(TaskReply.Description task, long nowMs) {
    Work work = task.body().work();
    if (task.hasEnded()
        && task.past() != null
        && AttemptUsage.isShort(task.past().usage())
        && work.timeLimit().equals(Work.MAX_TIME_LIMIT)
        && work.options().milliCpus() == 0) {
      endsMs.add(nowMs);
      if (endsMs.size() > MIN_ENDS) {
        endsMs.removeFirst();
      }
    }
  }

  /** Whether 16 short items have ended in the second before this time. */
  public synchronized boolean isQuick(long nowMs) {
    return endsMs.size() == MIN_ENDS && Math.abs(nowMs - endsMs.getFirst()) <= WINDOW_MS;
  }

  /** Whether no short item has ended in the second before this time. */
  public synchronized boolean isIdle(long nowMs) {
    return endsMs.isEmpty() || Math.abs(nowMs - endsMs.getLast()) > WINDOW_MS;
  }

  /** The number of items to keep open on this many processors. */
  public static long width(Work work, long places, boolean isQuick) {
    return Math.max(Processors.ITEMS_EACH * places, isQuick ? shortWidth(work) : 0);
  }

  /** The fewest open items while they are short: one group runs while the other is stored. */
  public static int shortWidth(Work work) {
    return 2 * Objects.requireNonNullElse(work.options().groupSize(), GROUP_SIZE);
  }
}
