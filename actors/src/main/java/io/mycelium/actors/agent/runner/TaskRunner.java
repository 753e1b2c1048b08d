package io.mycelium.actors.agent.runner;

import io.mycelium.actors.instance.RunnerCommand;
import io.mycelium.actors.instance.RunnerReport;
import io.mycelium.actors.queue.CpuLedger;
import io.mycelium.api.TaskId;
import io.mycelium.distribution.FairLine;
import io.mycelium.runtime.AttemptListener;
import io.mycelium.runtime.AttemptResult;
import io.mycelium.runtime.AttemptUpdate;
import io.mycelium.runtime.RunningTask;
import io.mycelium.runtime.lifecycle.Lease;
import io.mycelium.runtime.lifecycle.LeaseHolder;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.jspecify.annotations.Nullable;

/**
 * The actor that runs the task attempts of one slot. It accepts only leases of its own generation
 * and of the node's current incarnation, and renews them while their attempts run. It keeps each
 * outcome for a while, so that a lease holder that has moved can still ask for it.
 */
public final class TaskRunner extends AbstractBehavior<TaskRunner.Message> {
  /** The most attempts that one slot runs at once. */
  public static final int MAX_RUNNING = RunnerCommand.MAX_RUNNING;

  /** The most outcomes that are kept. */
  public static final int MAX_OUTCOMES = 1_024;

  /** How long an outcome is kept. After sealing, its id may name a new task. */
  private static final Duration MAX_OUTCOME_AGE = Duration.ofDays(1);

  /** How often progress is forwarded to the lease holder. */
  private static final Duration REPORT_INTERVAL = Duration.ofMillis(100);

  /** An attempt that does not stop loses its processors after this time, as its task has ended. */
  private static final Duration STOP_LIMIT = Duration.ofSeconds(30);

  /**
   * The settings of a runner.
   *
   * @param generation the generation of its slot
   * @param incarnation the node's current incarnation
   * @param renewInterval how often leases are renewed
   * @param renew sends a renewal to the instance that granted the lease
   * @param failed called for each attempt that fails
   */
  public record Settings(
      long generation,
      LongSupplier incarnation,
      Duration renewInterval,
      Consumer<? super Lease> renew,
      Consumer<? super FailedAttempt> failed) {}

  /**
   * An attempt that failed without having been cancelled, on a node with room.
   *
   * @param beside the attempt's other leases on the node, as reported by its holder
   */
  public record FailedAttempt(LeaseHolder holder, List<Lease> beside, String reason) {
    /** Copies the list. */
    public FailedAttempt {
      beside = List.copyOf(beside);
    }
  }

  /** The messages of a runner: commands from lease holders and updates from attempts. */
  public sealed interface Message {}

  /** Stops the runner after the updates that are already in its mailbox. */
  public record Finish() implements Message {}

  private record Order(RunnerCommand command) implements Message {}

  private record Updated(LeaseHolder holder, AttemptUpdate update) implements Message {}

  private record Ended(LeaseHolder holder, AttemptResult result) implements Message {}

  private record Reserved(RunnerCommand.Start start) implements Message {}

  private record ReportsDue() implements Message {}

  private record RenewalsDue() implements Message {}

  private final Settings settings;
  private final SlotTasks slot;
  private final Map<LeaseHolder, RunnerAttempt> live = new LinkedHashMap<>();
  private final Map<LeaseHolder, RunnerAttempt> ended = new LinkedHashMap<>();
  private final Map<TaskId, Long> newest = new LinkedHashMap<>();
  private final ActorRef<RunnerCommand> orders;
  private final TimerScheduler<Message> timers;
  private final ContinuingAttempts continuing;
  private final CpuLedger cpus;

  /** The live attempts that wait for their processors. */
  private final Set<LeaseHolder> claiming = new HashSet<>();

  /** The live attempts that wait because the slot is full; their leases bound their number. */
  private final Map<LeaseHolder, RunnerCommand.Start> deferred = new HashMap<>();

  private final FairLine<LeaseHolder> turns = new FairLine<>();

  private TaskRunner(
      ActorContext<Message> context,
      TimerScheduler<Message> timers,
      Settings settings,
      SlotTasks slot,
      Consumer<? super ActorRef<RunnerCommand>> started) {
    super(context);
    this.settings = settings;
    this.slot = slot;
    this.orders = context.messageAdapter(RunnerCommand.class, Order::new);
    this.timers = timers;
    this.continuing = ContinuingAttempts.of(context.getSystem());
    this.cpus = CpuLedger.of(context.getSystem());
    timers.startTimerWithFixedDelay(new RenewalsDue(), settings.renewInterval());
    started.accept(orders);
  }

  /**
   * Creates the runner of one slot. When the runner stops, it cancels all its attempts.
   *
   * @param started called with the reference that accepts the runner's commands
   */
  public static Behavior<Message> create(
      Settings settings, SlotTasks slot, Consumer<? super ActorRef<RunnerCommand>> started) {
    return Behaviors.setup(
        context ->
            Behaviors.withTimers(
                timers -> new TaskRunner(context, timers, settings, slot, started)));
  }

  @Override
  public Receive<Message> createReceive() {
    return newReceiveBuilder()
        .onMessage(Order.class, order -> handled(() -> onOrder(order.command())))
        .onMessage(Updated.class, told -> handled(() -> onUpdate(told.holder(), told.update())))
        .onMessage(Ended.class, end -> handled(() -> onEnd(end.holder(), end.result())))
        .onMessage(
            ReportsDue.class, due -> handled(() -> live.values().forEach(RunnerAttempt::report)))
        .onMessage(Reserved.class, reserved -> handled(() -> onReserved(reserved.start())))
        .onMessage(RenewalsDue.class, due -> handled(this::renew))
        .onMessage(Finish.class, finish -> Behaviors.stopped())
        .onSignal(PostStop.class, signal -> handled(this::cancelAll))
        .build();
  }

  private Behavior<Message> handled(Runnable action) {
    action.run();
    return this;
  }

  private void onOrder(RunnerCommand command) {
    switch (command) {
      case RunnerCommand.Start start -> onStart(start);
      case RunnerCommand.Rebound(TaskId task, long attempt, List<Lease> beside) ->
          live.computeIfPresent(new LeaseHolder(task, attempt), (same, is) -> is.beside(beside));
      case RunnerCommand.Cancel(TaskId task, long attempt) ->
          cancel(new LeaseHolder(task, attempt));
      case RunnerCommand.Watch(TaskId task, long attempt, var replyTo, boolean giveBack) -> {
        onWatch(new LeaseHolder(task, attempt), replyTo);
        if (giveBack) {
          giveBack(new LeaseHolder(task, attempt));
        }
      }
    }
  }

  private void giveBack(LeaseHolder holder) {
    if (claiming.contains(holder)) {
      end(holder, RunnerMessages.reportOf(holder, AttemptResult.CANCELLED, true));
    } else if (live.containsKey(holder)) {
      live.get(holder).giveBack();
    }
  }

  private void onStart(RunnerCommand.Start start) {
    LeaseHolder holder = start.lease().holder();
    if (live.containsKey(holder) || ended.containsKey(holder)) {
      onWatch(holder, start.replyTo());
      return;
    }
    if (isStale(start.lease())) {
      getContext()
          .getLog()
          .warn(
              "refused {}: this is generation {} of incarnation {}",
              start.lease(),
              settings.generation(),
              settings.incarnation().getAsLong());
      start.replyTo().tell(new RunnerReport.NotRunning(holder.task(), holder.attempt()));
      return;
    }
    long known = newest.getOrDefault(holder.task(), 0L);
    if (holder.attempt() < known) {
      getContext()
          .getLog()
          .warn("refused {}: attempt {} has already started on this node", start.lease(), known);
      start.replyTo().tell(new RunnerReport.NotRunning(holder.task(), holder.attempt()));
      return;
    }
    String resumed = start.adoption() == null ? null : start.adoption().resume();
    if (resumed != null && !slot.found(holder).equals(Optional.of(resumed))) {
      start.replyTo().tell(new RunnerReport.NotRunning(holder.task(), holder.attempt()));
      return;
    }
    live.keySet().stream()
        .filter(other -> other.task().equals(holder.task()) && other.attempt() < holder.attempt())
        .toList()
        .forEach(this::cancel);
    RunnerAttempt attempt = new RunnerAttempt(start);
    live.put(holder, attempt);
    begun(holder);
    if (resumed != null) {
      // The node has reserved its processors since it found the attempt.
      attempt.update(new AttemptUpdate.Declared(resumed));
      run(start);
      attempt.report();
    } else if (start.milliCpus() == 0) {
      runOrDefer(start, attempt);
    } else {
      ActorRef<Message> self = getContext().getSelf();
      claiming.add(holder);
      attempt.queued(true);
      cpus.claim(
          attempt,
          start.milliCpus(),
          start.priority(),
          start.lane(),
          () -> self.tell(new Reserved(start)));
    }
  }

  private void onReserved(RunnerCommand.Start start) {
    if (claiming.remove(start.lease().holder())) {
      RunnerAttempt attempt = Objects.requireNonNull(live.get(start.lease().holder()));
      runOrDefer(start, attempt);
    }
  }

  private void runOrDefer(RunnerCommand.Start start, RunnerAttempt attempt) {
    if (live.size() - deferred.size() - claiming.size() > MAX_RUNNING) {
      deferred.put(start.lease().holder(), start);
      turns.add(start.lease().holder(), start.priority(), start.lane(), 0);
      attempt.progressed(0, "not started: the slot runs %d attempts".formatted(MAX_RUNNING));
      attempt.report();
    } else {
      run(start);
    }
  }

  private void runDeferred(LeaseHolder holder) {
    turns.take(holder);
    Objects.requireNonNull(live.get(holder)).progressed(0, "");
    run(Objects.requireNonNull(deferred.remove(holder)));
  }

  private void run(RunnerCommand.Start start) {
    LeaseHolder holder = start.lease().holder();
    RunnerAttempt attempt = Objects.requireNonNull(live.get(holder));
    attempt.queued(false);
    continuing.add(start.lease(), Duration.ofMillis(start.continueMs()));
    ActorRef<Message> self = getContext().getSelf();
    RunningTask running = begin(start, update -> self.tell(new Updated(holder, update)));
    attempt.runs(running);
    // Not pipeToSelf: the message must be in the mailbox before the Finish of a slot that has died.
    var _ = running.result().thenAccept(result -> self.tell(new Ended(holder, result)));
  }

  private RunningTask begin(RunnerCommand.Start start, AttemptListener listener) {
    try {
      return slot.run(RunnerMessages.specOf(start).reportingTo(listener));
    } catch (IllegalArgumentException e) {
      return RunningTask.ended(AttemptResult.refused(e));
    }
  }

  private void begun(LeaseHolder holder) {
    newest.remove(holder.task());
    newest.put(holder.task(), holder.attempt());
    if (newest.size() > MAX_RUNNING + MAX_OUTCOMES) {
      newest.remove(newest.keySet().iterator().next());
    }
  }

  private boolean isStale(Lease lease) {
    return lease.generation() != settings.generation()
        || lease.incarnation() != settings.incarnation().getAsLong();
  }

  private @Nullable RunnerAttempt find(LeaseHolder holder) {
    RunnerAttempt attempt = live.get(holder);
    return attempt != null ? attempt : ended.get(holder);
  }

  private void renew() {
    for (RunnerAttempt attempt : live.values()) {
      if (attempt.stoppingAfter(settings.renewInterval()).compareTo(STOP_LIMIT) > 0) {
        cpus.release(attempt);
      }
      settings.renew().accept(attempt.lease());
    }
    ended
        .values()
        .removeIf(
            attempt -> attempt.endedFor(settings.renewInterval()).compareTo(MAX_OUTCOME_AGE) > 0);
  }

  private void cancel(LeaseHolder holder) {
    RunnerAttempt attempt = live.get(holder);
    if (attempt == null) {
      slot.forget(holder);
    } else {
      continuing.remove(attempt.lease());
      attempt.cancel();
      if (deferred.containsKey(holder) || claiming.contains(holder)) {
        onEnd(holder, AttemptResult.CANCELLED);
      }
    }
  }

  private void onWatch(LeaseHolder holder, ActorRef<RunnerReport> replyTo) {
    RunnerAttempt attempt = find(holder);
    if (attempt == null && slot.found(holder).isPresent()) {
      // Its offer is on the way, and NotRunning would end the task's wait for it.
      return;
    }
    if (attempt == null) {
      if (newest.getOrDefault(holder.task(), 0L) <= holder.attempt()) {
        // The task gives this attempt up, so a late Start must not run it.
        begun(new LeaseHolder(holder.task(), holder.attempt() + 1));
      }
      replyTo.tell(new RunnerReport.NotRunning(holder.task(), holder.attempt()));
    } else {
      attempt.watch(replyTo);
    }
  }

  private void onUpdate(LeaseHolder holder, AttemptUpdate update) {
    RunnerAttempt attempt = live.get(holder);
    if (attempt != null) {
      attempt.update(update);
      if (!timers.isTimerActive(new ReportsDue())) {
        timers.startSingleTimer(new ReportsDue(), REPORT_INTERVAL);
      }
    }
  }

  private void onEnd(LeaseHolder holder, AttemptResult result) {
    RunnerAttempt attempt = live.get(holder);
    if (attempt != null) {
      end(holder, RunnerMessages.reportOf(holder, result, attempt.isGivenBack()));
    }
  }

  private void end(LeaseHolder holder, RunnerReport report) {
    RunnerAttempt attempt = Objects.requireNonNull(live.remove(holder));
    if (report instanceof RunnerReport.Failed failed
        && !attempt.isCancelled()
        && !failed.outOfRoom()) {
      // A rollout stores the reason in its own events.
      String reason = attempt.isErasable() ? "its message is encrypted" : failed.reason();
      settings.failed().accept(new FailedAttempt(holder, attempt.beside(), reason));
    }
    continuing.remove(attempt.lease());
    cpus.release(attempt);
    if (attempt.hasUnsentToken()) {
      slot.forget(holder);
    }
    attempt.end(report);
    ended.put(holder, attempt);
    if (ended.size() > MAX_OUTCOMES) {
      ended.remove(ended.keySet().iterator().next());
    }
    turns.remove(holder);
    if (!claiming.remove(holder) && deferred.remove(holder) == null) {
      turns.next(1).findFirst().ifPresent(this::runDeferred);
    }
  }

  private void cancelAll() {
    live.values().forEach(attempt -> continuing.remove(attempt.lease()));
    live.values().forEach(RunnerAttempt::cancel);
    live.values().forEach(cpus::release);
  }
}
