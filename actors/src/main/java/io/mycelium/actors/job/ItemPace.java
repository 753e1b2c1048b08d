package io.mycelium.actors.job;

import io.mycelium.actors.placement.Placement;
import io.mycelium.actors.placement.Processors;
import io.mycelium.actors.task.TaskReply;
import io.mycelium.actors.task.body.Work;
import io.mycelium.runtime.AttemptUsage;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.Objects;

/**
 * Tells whether the items of a job or a step are short. More of them then stay open, so that they
 * share the forced writes of the journal and of their outputs. Thread-safe.
 */
public final class ItemPace {
  /** With half as many, the forced writes still cost more than the items. */
  private static final int GROUP_SIZE = 64;

  private static final int MIN_ENDS = 16;
  private static final long WINDOW_MS = 1_000;

  /** A fleet with a slow journal ends few items a second until it groups them. */
  private static final long SLOW_WINDOW_MS = 5_000;

  private static final int MIN_LIGHT_ENDS = 12;

  private final Deque<Long> endsMs = new ArrayDeque<>();

  /** For each of the last items, whether it was short and had small inputs. */
  private final Deque<Boolean> wereLight = new ArrayDeque<>();

  /**
   * Notes the end of a task. One with a time limit does not count as short, since its wait behind
   * the others would use that up. Nor does one that reserves processors, which it would wait for.
   */
  public synchronized void saw(TaskReply.Description task, long nowMs) {
    Work work = task.body().work();
    if (!task.hasEnded()) {
      return;
    }
    boolean isShort =
        task.past() != null
            && AttemptUsage.isShort(task.past().usage())
            && work.timeLimit().equals(Work.MAX_TIME_LIMIT)
            && work.options().milliCpus() == 0;
    addLast(wereLight, isShort && !Placement.weighsInputs(work));
    if (isShort) {
      addLast(endsMs, nowMs);
    }
  }

  private static <T> void addLast(Deque<T> last, T value) {
    last.add(value);
    if (last.size() > MIN_ENDS) {
      last.removeFirst();
    }
  }

  /** Whether 16 short items have ended in the last second, or most of the last 16 were light. */
  public synchronized boolean isQuick(long nowMs) {
    return (endsMs.size() == MIN_ENDS && Math.abs(nowMs - endsMs.getFirst()) <= WINDOW_MS)
        || (!isIdle(nowMs)
            && wereLight.size() == MIN_ENDS
            && Collections.frequency(wereLight, true) >= MIN_LIGHT_ENDS);
  }

  /** Whether no short item has ended in the five seconds before this time. */
  public synchronized boolean isIdle(long nowMs) {
    return endsMs.isEmpty() || Math.abs(nowMs - endsMs.getLast()) > SLOW_WINDOW_MS;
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
