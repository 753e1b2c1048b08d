package io.mycelium.actors.task;

import io.mycelium.actors.placement.FleetViews;
import java.time.Duration;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.jspecify.annotations.Nullable;

/** The triggers of a task: its timers, and changes of the fleet while it waits for a node. */
final class TaskAlarms {
  private static final Duration MAX_TIMER = Duration.ofDays(1);
  private static final Duration ABSENT_IDLE = Duration.ofSeconds(1);

  /** A caller reads a task right after its end, which would otherwise recover the entity. */
  private static final Duration ENDED_IDLE = Duration.ofMillis(250);

  private static final String PLACE_TIMER = "place";
  private static final String TICK_TIMER = "tick";
  private static final String LIMIT_TIMER = "limit";
  private static final String LEASE_TIMER = "lease";
  private static final String IDLE_TIMER = "idle";

  private final ActorRef<TaskCommand> self;
  private final TimerScheduler<TaskCommand> timers;
  private final TaskPorts ports;
  private long notBeforeNanos;
  private FleetViews.@Nullable Subscription view;

  TaskAlarms(
      ActorContext<TaskCommand> context, TimerScheduler<TaskCommand> timers, TaskPorts ports) {
    this.self = context.getSelf();
    this.timers = timers;
    this.ports = ports;
  }

  /** The task looks for a node after this time. */
  void waiting(Duration wait) {
    timers.cancel(IDLE_TIMER);
    timers.cancel(TICK_TIMER);
    timers.cancel(LIMIT_TIMER);
    notBeforeNanos = ports.nanos().getAsLong() + wait.toNanos();
    if (wait.isZero()) {
      self.tell(new TaskCommand.TryPlace());
    } else {
      timers.startSingleTimer(PLACE_TIMER, new TaskCommand.TryPlace(), wait);
    }
    followView();
  }

  private void followView() {
    if (view == null) {
      ActorRef<TaskCommand> to = self;
      view = ports.fleet().subscribe(() -> to.tell(new TaskCommand.TryPlace()));
    }
  }

  /** Whether the wait after an attempt is over; if not, the task sleeps for the rest of it. */
  boolean mayPlace() {
    long leftNanos = notBeforeNanos - ports.nanos().getAsLong();
    if (leftNanos > 0) {
      sleep(Duration.ofNanos(leftNanos));
    }
    return leftNanos <= 0;
  }

  /** The task wakes after this time, and ignores changes of the fleet until then. */
  void sleep(Duration time) {
    ignoreView();
    timers.startSingleTimer(PLACE_TIMER, new TaskCommand.TryPlace(), time);
  }

  /**
   * Nothing was placed this time.
   *
   * @param queued whether the queue wakes the task; thousands must not wake at each new card
   */
  void placeAgain(boolean queued) {
    if (queued) {
      ignoreView();
    } else {
      followView();
    }
    timers.startSingleTimer(PLACE_TIMER, new TaskCommand.TryPlace(), ports.settings().placeRetry());
  }

  /** An attempt is under way. */
  void attempting() {
    ignoreView();
    timers.cancel(PLACE_TIMER);
    timers.cancel(IDLE_TIMER);
    timers.startTimerWithFixedDelay(TICK_TIMER, new TaskCommand.Tick(), ports.settings().tick());
  }

  /** The attempt is paused; its wait may be over at once. */
  void paused() {
    attempting();
    timers.cancel(LIMIT_TIMER);
    self.tell(new TaskCommand.Tick());
  }

  /** A replaceable lease was lost. */
  void leaseLost() {
    timers.startSingleTimer(LEASE_TIMER, new TaskCommand.Tick(), ports.settings().leaseAgain());
  }

  /** The attempt may run no longer than this; a longer limit is seen by the ticks. */
  void limit(Duration limit) {
    timers.startSingleTimer(
        LIMIT_TIMER, new TaskCommand.Tick(), limit.compareTo(MAX_TIMER) < 0 ? limit : MAX_TIMER);
  }

  /**
   * The task has ended, and its entity leaves memory.
   *
   * @param needed whether it first stays for a while, to give back a lease that is granted late
   */
  void ended(boolean needed) {
    ignoreView();
    timers.cancelAll();
    timers.startSingleTimer(
        IDLE_TIMER, new TaskCommand.Idle(), needed ? ports.settings().idle() : ENDED_IDLE);
  }

  /** There is no such task. Refused submissions must not fill the memory with their entities. */
  void absent() {
    timers.startSingleTimer(IDLE_TIMER, new TaskCommand.Idle(), ABSENT_IDLE);
  }

  /** Unsubscribes from changes of the fleet. */
  void ignoreView() {
    if (view != null) {
      view.close();
      view = null;
    }
  }
}
