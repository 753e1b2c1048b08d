package io.mycelium.actors.task;

import io.mycelium.actors.event.AuditedEntity;
import io.mycelium.actors.event.Cause;
import io.mycelium.actors.event.Decision;
import io.mycelium.actors.event.Envelope;
import io.mycelium.actors.event.EventCodec;
import io.mycelium.actors.event.Payload;
import io.mycelium.actors.instance.LeaseReply;
import io.mycelium.actors.instance.RunnerReport;
import io.mycelium.actors.placement.FleetView;
import io.mycelium.actors.task.TaskReply.Refused;
import io.mycelium.actors.task.body.Baseline;
import io.mycelium.actors.task.body.Work;
import io.mycelium.api.TaskId;
import io.mycelium.runtime.lifecycle.Lease;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityTypeKey;
import org.apache.pekko.persistence.typed.PersistenceId;
import org.jspecify.annotations.Nullable;

/**
 * The event-sourced entity of one task: it places the task, leases its components, starts each
 * attempt and records the outcome.
 *
 * <p>{@link TaskDecisions} decides the events. After they are stored, {@code entered} closes the
 * attempt that ended and {@code drive} acts on the new state. A recovery runs only {@code drive}:
 * it requests the leases again for the same holder, and a running attempt is watched again. Time
 * limits restart with a recovery. A task has few events, so it takes no snapshots.
 */
public final class TaskActor extends AuditedEntity<TaskCommand, TaskEvent, TaskState> {
  /** The type; the entity id is the task id. */
  public static final EntityTypeKey<TaskCommand> KEY =
      EntityTypeKey.create(TaskCommand.class, "Task");

  /** The codec of the stored events. */
  public static final EventCodec<TaskEvent> EVENTS =
      EventCodec.of(TaskEvent.class)
          .withUpcast("task.submitted", 1, Work.Requirements::withEmptyLists)
          .withUpcast("task.placed", 1, placed -> placed.set("besides", placed.arrayNode()))
          .withUpcast("task.attempt-lost", 1, lost -> lost.put("orderly", false));

  /** The most callers that await one task's end; one more, and one is answered early. */
  static final int MAX_AWAITING = 64;

  private final TaskId task;
  private final TaskPorts ports;
  private final ActorContext<TaskCommand> context;
  private final ActorRef<ClusterSharding.ShardCommand> shard;
  private final LeaseClient leases;
  private final RunnerClient runner;
  private final TaskAlarms alarms;
  private final QueueClient queue;
  private final WaitingSteps steps;
  private final AwaitingEnd awaiting = new AwaitingEnd();
  private final TaskPast past = new TaskPast();
  private final EarlierAttempts earlier;
  private final ContinuingAttempt continuing = new ContinuingAttempt();
  private final TaskContent content;
  private Cause origin;
  private AttemptProgress memory;

  /** Null unless the attempt is paused. */
  private @Nullable AdoptionSteps adoption;

  private TaskActor(
      TaskId task,
      TaskPorts ports,
      ActorContext<TaskCommand> context,
      TimerScheduler<TaskCommand> timers,
      ActorRef<ClusterSharding.ShardCommand> shard) {
    super(PersistenceId.of(KEY.name(), task.value()), EVENTS, ports.clock());
    ports.recovering().accept(persistenceId().id());
    this.task = task;
    this.ports = ports;
    this.context = context;
    this.shard = shard;
    this.leases =
        new LeaseClient(
            task, ports, context.messageAdapter(LeaseReply.class, TaskCommand.FromInstance::new));
    ActorRef<RunnerReport> reports =
        context.messageAdapter(RunnerReport.class, TaskCommand.FromRunner::new);
    this.content = new TaskContent(task, ports.keys(), context);
    this.runner = new RunnerClient(task, reports, content, ports);
    this.earlier = new EarlierAttempts(lease -> leases.stop(lease, reports), ports.nanos());
    this.alarms = new TaskAlarms(context, timers, ports);
    ActorRef<TaskCommand> self = context.getSelf();
    Runnable wake = () -> self.tell(new TaskCommand.TryPlace());
    this.queue = new QueueClient(task, ports, wake);
    this.steps = new WaitingSteps(ports, queue, alarms, wake);
    this.origin = Cause.of("core:task", "drive").withTask(task);
    this.memory = new AttemptProgress(0, ports.nanos().getAsLong());
  }

  /** The entity of a task; {@code shard} is asked to passivate it once it has ended. */
  public static Behavior<TaskCommand> create(
      TaskId task, TaskPorts ports, ActorRef<ClusterSharding.ShardCommand> shard) {
    return Behaviors.setup(
        context ->
            Behaviors.withTimers(timers -> new TaskActor(task, ports, context, timers, shard)));
  }

  @Override
  protected TaskState empty() {
    return new TaskState.Absent();
  }

  @Override
  protected TaskState after(TaskState state, TaskEvent event) {
    return state.after(event);
  }

  @Override
  protected void applied(Envelope event, TaskState after) {
    past.applied(event, after);
    earlier.applied(event, after);
    continuing.applied(event, after);
    content.applied(event);
  }

  @Override
  protected Optional<TaskState> fromStub(Payload payload) {
    return ArchivedTask.stateOf(payload);
  }

  @Override
  protected Cause causeOf(TaskCommand command) {
    return TaskCauses.of(command, origin).withTask(task);
  }

  @Override
  protected Decision<TaskEvent, TaskState> decide(TaskState state, TaskCommand command) {
    if (content.holdsBack(state, isArchived(), command)) {
      return Decision.stash();
    }
    if (state instanceof TaskState.Paused paused && adoption != null) {
      Optional<List<TaskEvent>> events = adoption.decide(paused, command);
      memory = adoption.grants();
      if (events.isPresent()) {
        reportActivity(state);
        return carry(state, events.get());
      }
    }
    return dispatch(state, command);
  }

  private Decision<TaskEvent, TaskState> dispatch(TaskState state, TaskCommand command) {
    return switch (command) {
      case TaskCommand.Submit order ->
          admit(state, content.submit(state, order, queue.view()), order.replyTo());
      case TaskCommand.KeyRead answer -> carry(state, content.read(state, answer)).thenUnstashAll();
      case TaskCommand.Erase(var replyTo) -> Decision.reply(replyTo::tell, described(state));
      case TaskCommand.Cancel cancel -> cancel(state, cancel);
      case TaskCommand.Withdraw order ->
          carry(state, isArchived() ? List.of() : content.withdraw(state, order))
              .thenReply(order.replyTo()::tell, this::described);
      case TaskCommand.Retry(_, var replyTo, _) when isArchived() ->
          Decision.reply(replyTo::tell, ArchivedTask.notRetried(task));
      case TaskCommand.Retry(var cause, var replyTo, var baseline) ->
          state instanceof TaskState.Known known
              ? admit(state, retry(known, cause, baseline), replyTo)
              : Decision.reply(replyTo::tell, new TaskReply.Unknown(task));
      case TaskCommand.NodeEnded ended -> nodeEnded(state, ended);
      case TaskCommand.Move(var from, _, var replyTo) ->
          carry(state, mayRunCutOff(state) ? List.of() : TaskMoves.move(state, from, queue.view()))
              .thenReply(replyTo::tell, this::described);
      case TaskCommand.Steer steer ->
          carry(state, Steering.steer(state, steer, queue.view()))
              .thenReply(steer.replyTo()::tell, this::described);
      case TaskCommand.KeepLog(long attempt, var log, var replyTo) ->
          Decision.<TaskEvent, TaskState>persistAll(
                  isArchived() || content.isErased()
                      ? List.of()
                      : KeptFiles.keep(state, attempt, log))
              .thenReply(replyTo::tell, this::described);
      case TaskCommand.Describe(var replyTo) -> Decision.reply(replyTo::tell, described(state));
      case TaskCommand.AwaitEnd(var replyTo) -> awaitEnd(state, replyTo);
      case TaskCommand.LeaseLost lost ->
          leases.isOurs(lost.lease()) ? replies().leaseLost(state, lost) : Decision.none();
      case TaskCommand.LeaseOutdated(Lease lease) -> {
        leases.releaseIfOver(state, lease, origin);
        yield Rebinding.isHeld(state, lease)
            ? carry(state, Rebinding.selected(state, queue.view()))
            : Decision.none();
      }
      case TaskCommand.FromInstance(LeaseReply reply) -> replies().fromInstance(state, reply);
      case TaskCommand.FromRunner(RunnerReport report) -> fromRunner(state, report);
      case TaskCommand.FromWorker(var node, RunnerReport report) ->
          earlier.ranOn(state, report.attempt(), node)
              ? fromRunner(state, report)
              : Decision.none();
      case TaskCommand.Offer offer -> offers().offered(state, offer);
      case TaskCommand.TryPlace() -> tryPlace(state);
      case TaskCommand.Tick() -> tick(state);
      case TaskCommand.Idle() -> {
        if (!(state instanceof TaskState.Open)) {
          shard.tell(new ClusterSharding.Passivate<>(context.getSelf()));
        }
        yield Decision.none();
      }
      case TaskCommand.Wake() -> Decision.none();
      case TaskCommand.Stop() -> {
        if (state instanceof TaskState.Open) {
          // Sharding buffers this until the shard has moved, and so restarts the entity there.
          ports.entities().tell(KEY, task.value(), new TaskCommand.Wake());
        }
        yield Decision.stop();
      }
    };
  }

  @Override
  protected void recovered(TaskState state) {
    if (adoption != null) {
      // A write has failed, and may have stored an adoption or a later pause.
      adoption = null;
      memory = new AttemptProgress(0, ports.nanos().getAsLong());
    }
    memory.endSilence();
    queue.track(state);
    steps.reset(state);
    content.recovered();
    ports.observer().recovered(task, state);
    drive(state);
  }

  @Override
  protected void stopped(TaskState state) {
    alarms.ignoreView();
    queue.leave();
    ports.observer().left(task);
  }

  @Override
  protected void restarting() {
    ports.observer().left(task);
  }

  private Decision<TaskEvent, TaskState> admit(
      TaskState state, TaskDecisions.Submission submission, ActorRef<TaskReply> replyTo) {
    return switch (queue.admitted(state, submission)) {
      case TaskDecisions.Submission.New(var events) ->
          carry(state, events).thenReply(replyTo::tell, this::accepted);
      case TaskDecisions.Submission.Same() -> Decision.reply(replyTo::tell, accepted(state));
      case TaskDecisions.Submission.Refused(var reason, String text, var ownRelease) ->
          Decision.reply(replyTo::tell, new Refused(task, reason, text, ownRelease));
    };
  }

  private TaskDecisions.Submission retry(
      TaskState.Known task, Cause cause, @Nullable Baseline baseline) {
    TaskDecisions.Submission retry = content.retry(task, cause, baseline, queue.view());
    boolean mustWait =
        !cause.command().equals(TaskCommand.Retry.FORCED)
            && continuing.mayRun(ports.clock().instant(), queue.view());
    return mustWait ? CutOffDecisions.held(retry) : retry;
  }

  private Decision<TaskEvent, TaskState> awaitEnd(TaskState state, ActorRef<TaskReply> replyTo) {
    if (!(state instanceof TaskState.Open)) {
      return Decision.reply(replyTo::tell, described(state));
    }
    awaiting.add(replyTo, () -> described(state));
    return Decision.none();
  }

  private TaskReply described(TaskState state) {
    return state instanceof TaskState.Known known
        ? content.decrypted(
            TaskDescriptions.describe(known, memory, past, queue, ports.clock().instant()))
        : new TaskReply.Unknown(task);
  }

  private Decision<TaskEvent, TaskState> cancel(TaskState state, TaskCommand.Cancel command) {
    return state instanceof TaskState.Open open
        ? carry(state, TaskDecisions.cancel(open, command.cause().principal()))
            .thenReply(command.replyTo()::tell, this::accepted)
        : carry(state, Withdrawal.events(task, state, command.cause()))
            .thenReply(command.replyTo()::tell, after -> TaskDescriptions.notOpen(task, after));
  }

  private Decision<TaskEvent, TaskState> nodeEnded(TaskState state, TaskCommand.NodeEnded ended) {
    Duration silence = memory.silence(ports.nanos().getAsLong());
    return carry(
        state,
        ports
            .adoptionRules()
            .nodeEnded(state, ended, past.times().entered(), silence, queue.view()));
  }

  private boolean mayRunCutOff(TaskState state) {
    return state instanceof TaskState.Paused paused && adoption != null && adoption.mayRun(paused);
  }

  private OfferReplies offers() {
    return new OfferReplies(
        task, ports, runner, alarms, memory, () -> Optional.ofNullable(adoption), this::carry);
  }

  private LeaseReplies replies() {
    return new LeaseReplies(
        task, ports, context, leases, runner, earlier, alarms, queue, memory, origin, this::carry);
  }

  private Decision<TaskEvent, TaskState> fromRunner(TaskState state, RunnerReport report) {
    if (!report.task().equals(task)) {
      return Decision.none();
    }
    runner.markState(report, state);
    if (earlier.stopped(report) && state instanceof TaskState.Placed placed) {
      leases.acquire(placed, memory, origin);
    }
    if (report.attempt() != memory.attempt()) {
      return Decision.persistAll(content.encrypted(report, earlier.stale(state, report)));
    }
    if (state instanceof TaskState.Paused paused && adoption != null) {
      return carry(state, stored(report, adoption.reported(paused, report)));
    }
    runner.reported();
    memory.endSilence();
    switch (report) {
      case RunnerReport.Progress progress -> {
        boolean healthChanged = !Objects.equals(memory.health(), progress.health());
        if (memory.progress(progress, ports.nanos().getAsLong())
            && state instanceof TaskState.Running running) {
          alarms.limit(running.timeLeft());
        }
        if (healthChanged) {
          awaiting.inform(() -> described(state));
        }
        if (progress.token() != null && state instanceof TaskState.Running running) {
          return Decision.persistAll(
              ports.adoptionRules().declared(running, progress.token(), false));
        }
      }
      case RunnerReport.LogLines _ -> {}
      case RunnerReport.Cancelled end
          when end.givenBack()
              && state instanceof TaskState.Running waits
              && !waits.cancelling() -> {
        var target = queue.roomElsewhere(waits, memory, ports.nanos().getAsLong());
        return carry(state, RoomMoves.givenBack(waits, target));
      }
      case RunnerReport.Succeeded _, RunnerReport.Failed _ -> {}
      case RunnerReport.Cancelled _, RunnerReport.NotRunning _ -> {}
    }
    return carry(state, stored(report, TaskDecisions.report(state, report, queue.view())));
  }

  private List<TaskEvent> stored(RunnerReport report, List<TaskEvent> events) {
    var usage = report.usage();
    return content.encrypted(
        report,
        events.stream()
            .map(
                event ->
                    usage != null && event instanceof TaskEvent.Measured end
                        ? end.with(usage)
                        : event)
            .toList());
  }

  private Decision<TaskEvent, TaskState> tryPlace(TaskState state) {
    reportActivity(state);
    return state instanceof TaskState.Waiting waiting
        ? carry(state, steps.next(waiting, past.waitingSinceMs()))
        : Decision.none();
  }

  private void reportActivity(TaskState state) {
    if (state instanceof TaskState.Open open) {
      ports
          .observer()
          .checked(
              task,
              open,
              () ->
                  past.times().of(open, memory, ports.fleet().current(), ports.clock().instant()));
    }
  }

  private Decision<TaskEvent, TaskState> tick(TaskState state) {
    reportActivity(state);
    Duration limit = ports.settings().prepareLimit();
    long now = ports.nanos().getAsLong();
    if (state instanceof TaskState.Placed placed) {
      List<TaskEvent> ended = memory.unprepared(placed, limit, queue.view(), now);
      if (!ended.isEmpty()) {
        return carry(state, ended);
      }
      leases.acquire(placed, memory, origin);
      leases.renew(placed, memory.leases(placed.needs()));
    }
    return state instanceof TaskState.Running running ? tick(running, now) : Decision.none();
  }

  private Decision<TaskEvent, TaskState> tick(TaskState.Running running, long now) {
    FleetView view = queue.view();
    List<TaskEvent> expired = memory.expired(running, ports.settings(), view, now);
    if (!expired.isEmpty()) {
      return carry(running, expired);
    }
    leases.renew(running, running.leases());
    runner.watch(running, memory, queue.wantsBack(running, memory, now));
    List<TaskEvent> selected =
        memory.lost().isEmpty() ? List.of() : Rebinding.selected(running, view);
    return selected.isEmpty() ? replies().askForMore(running) : carry(running, selected);
  }

  private Decision.Proceed<TaskEvent, TaskState> carry(TaskState before, List<TaskEvent> events) {
    if (events.isEmpty()) {
      return Decision.none();
    }
    queue.track(TaskDecisions.fold(before, events));
    return Decision.<TaskEvent, TaskState>persistAll(events)
        .thenRun(ports.observer().writing(task))
        .thenRun(after -> entered(before, after));
  }

  /**
   * Closes the attempt that ended, if one did, and drives the new state. Waiting callers and the
   * runner are notified before any timer is set.
   */
  private void entered(TaskState before, TaskState after) {
    if (after instanceof TaskState.Ended ended) {
      awaiting.answer(() -> described(ended));
    }
    if (before instanceof TaskState.Attempting old
        && !(after instanceof TaskState.Attempting now && now.attempt() == old.attempt())) {
      runner.close(old, after, memory);
      leases.releaseAll(old, memory, origin);
    }
    if (before instanceof TaskState.Running old
        && after instanceof TaskState.Running running
        && old.cancelling() == running.cancelling()) {
      leases.releaseReplaced(old, running, origin);
      memory.lost().retain(running.leases());
      if (!running.leases().equals(old.leases())) {
        runner.rebound(running, memory);
      }
    } else if (after instanceof TaskState.Running running) {
      memory.lost().retain(running.leases());
      memory.phaseStarted(ports.nanos().getAsLong());
      runner.startOrStop(running, memory);
    }
    drive(after);
    if (after instanceof TaskState.Open
        && (before instanceof TaskState.Paused || after instanceof TaskState.Paused)) {
      awaiting.inform(() -> described(after));
    }
  }

  /** Sends the requests and sets the timers that the state needs; safe to repeat. */
  private void drive(TaskState state) {
    if (!(state instanceof TaskState.Paused)) {
      adoption = null;
    }
    switch (state) {
      case TaskState.Absent ignored -> alarms.absent();
      case TaskState.Waiting waiting -> {
        origin = waiting.order().cause();
        alarms.waiting(TaskDecisions.pause(waiting));
      }
      case TaskState.Paused paused -> {
        origin = paused.order().cause();
        if (adoption == null) {
          adoption = new AdoptionSteps(paused, ports, leases, runner, queue);
        }
        memory = adoption.grants();
        alarms.paused();
      }
      case TaskState.Attempting current -> {
        origin = current.order().cause();
        if (memory.attempt() != current.attempt()) {
          memory = new AttemptProgress(current.attempt(), ports.nanos().getAsLong());
        }
        leases.acquire(current, memory, origin);
        alarms.attempting();
        if (current instanceof TaskState.Running running) {
          alarms.limit(running.timeLeft());
        }
      }
      case TaskState.Ended ended -> {
        origin = ended.order().cause();
        steps.reset(ended);
        alarms.ended(leases.awaitsReply());
      }
    }
    reportActivity(state);
  }

  private TaskReply accepted(TaskState state) {
    return TaskDescriptions.accepted(task, state, memory);
  }
}
