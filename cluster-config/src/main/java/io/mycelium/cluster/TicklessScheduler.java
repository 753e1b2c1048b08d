package io.mycelium.cluster;

import com.typesafe.config.Config;
import java.io.Closeable;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.pekko.actor.AbstractScheduler;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.actor.Scheduler;
import org.apache.pekko.actor.SchedulerException;
import org.apache.pekko.actor.SchedulerTask;
import org.apache.pekko.event.LoggingAdapter;
import org.jspecify.annotations.Nullable;
import scala.concurrent.ExecutionContext;
import scala.concurrent.duration.FiniteDuration;

/**
 * Pekko's scheduler without a tick: its thread sleeps until the next timer is due.
 *
 * <p>Periodic timers are moved to multiples of their period, or of a second, so that they wake the
 * dispatchers together. For that a run may come up to a tenth of its period early; none is late for
 * it. A run is left out while the one before has not ended, and none is made up after a pause.
 */
public final class TicklessScheduler extends AbstractScheduler implements Closeable {
  private static final long SECOND_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** The frequency of Pekko's own scheduler; below 30 a cluster would start a second one. */
  private static final double MAX_FREQUENCY = 100;

  private final long originNanos = System.nanoTime();
  private final LoggingAdapter log;
  private final ScheduledThreadPoolExecutor thread;
  private final Set<Timer> runOnClose = ConcurrentHashMap.newKeySet();

  /** Instantiated by Pekko, which requires these parameters. */
  public TicklessScheduler(Config config, LoggingAdapter log, ThreadFactory threads) {
    this.log = log;
    this.thread = new ScheduledThreadPoolExecutor(1, threads);
    thread.setRemoveOnCancelPolicy(true);
    // A thread made later, by a component's call, would inherit the component's loader.
    thread.prestartAllCoreThreads();
  }

  /** The time of the run after one at {@code nowNanos}; both count from the same origin. */
  static long nextRun(long nowNanos, long periodNanos) {
    long latest = nowNanos + periodNanos;
    long aligned = latest - latest % Math.min(periodNanos, SECOND_NANOS);
    return Math.max(aligned, latest - periodNanos / 10);
  }

  private long untilNextRun(long periodNanos) {
    long now = System.nanoTime() - originNanos;
    return nextRun(now, periodNanos) - now;
  }

  @Override
  public Cancellable scheduleOnce(FiniteDuration delay, Runnable task, ExecutionContext executor) {
    Timer timer = new Timer(task, executor, 0);
    try {
      // The cluster makes its periodic timers of single ones, whose tasks have this type.
      boolean periodic = task instanceof SchedulerTask && delay.toNanos() > 0;
      timer.start(periodic ? untilNextRun(delay.toNanos()) : delay.toNanos());
    } catch (SchedulerException e) {
      throw new IllegalStateException(e.getMessage(), e);
    }
    return timer;
  }

  @Override
  public Cancellable scheduleWithFixedDelay(
      FiniteDuration first, FiniteDuration period, Runnable task, ExecutionContext executor) {
    if (period.toNanos() <= 0) {
      throw new IllegalArgumentException("the period is %s, must be more than 0".formatted(period));
    }
    Timer timer = new Timer(task, executor, period.toNanos());
    timer.start(first.toNanos());
    return timer;
  }

  @Override
  @SuppressWarnings("deprecation") // Pekko's timers with a fixed rate call it.
  public Cancellable schedule(
      FiniteDuration first, FiniteDuration period, Runnable task, ExecutionContext executor) {
    return scheduleWithFixedDelay(first, period, task, executor);
  }

  @Override
  public double maxFrequency() {
    return MAX_FREQUENCY;
  }

  /** Drops all timers, but runs those that ask for it, such as the timeouts of asks. */
  @Override
  public void close() {
    thread.shutdownNow();
    for (Timer timer : runOnClose) {
      try {
        if (timer.end(State.FIRED)) {
          timer.runTask();
        }
      } catch (RuntimeException e) {
        log.error(e, "a timer failed while the scheduler closed");
      }
    }
  }

  private enum State {
    SET,
    FIRED,
    CANCELLED
  }

  private final class Timer implements Cancellable {
    private final Runnable task;
    private final ExecutionContext executor;

    /** 0 for a timer that fires once. */
    private final long periodNanos;

    private final AtomicReference<State> state = new AtomicReference<>(State.SET);
    private volatile boolean running;
    private @Nullable Future<?> next;

    Timer(Runnable task, ExecutionContext executor, long periodNanos) {
      this.task = task;
      this.executor = executor;
      this.periodNanos = periodNanos;
    }

    void start(long delayNanos) {
      if (periodNanos == 0 && task instanceof Scheduler.TaskRunOnClose) {
        runOnClose.add(this);
      }
      if (delayNanos <= 0 && !thread.isShutdown()) {
        fire();
      } else if (!set(delayNanos) && cancel()) {
        throw new SchedulerException("cannot enqueue after timer shutdown");
      }
    }

    /** False if the scheduler is closed. */
    private synchronized boolean set(long delayNanos) {
      try {
        if (state.get() == State.SET) {
          next = thread.schedule(this::fire, delayNanos, TimeUnit.NANOSECONDS);
        }
        return true;
      } catch (RejectedExecutionException closed) {
        return false;
      }
    }

    private void fire() {
      boolean due = periodNanos == 0 ? end(State.FIRED) : !running;
      if (due) {
        running = true;
      }
      if (periodNanos > 0) {
        // Set here: from a dispatcher it would wake this thread once more.
        var _ = set(untilNextRun(periodNanos));
      }
      try {
        if (due) {
          executor.execute(this::runTask);
        }
      } catch (RuntimeException e) {
        var _ = cancel();
        executor.reportFailure(e);
      }
    }

    /** A failure ends a periodic timer, as with Pekko's own scheduler. */
    void runTask() {
      try {
        if (!isCancelled()) {
          task.run();
        }
        running = false;
      } catch (SchedulerException receiverHasStopped) {
        var _ = cancel();
      } catch (RuntimeException e) {
        var _ = cancel();
        throw e;
      }
    }

    boolean end(State how) {
      runOnClose.remove(this);
      return state.compareAndSet(State.SET, how);
    }

    @Override
    public synchronized boolean cancel() {
      boolean cancelled = end(State.CANCELLED);
      if (cancelled && next != null) {
        next.cancel(false);
      }
      return cancelled;
    }

    @Override
    public boolean isCancelled() {
      return state.get() == State.CANCELLED;
    }
  }
}
