package io.mycelium.actors.task;

import io.mycelium.actors.event.AuditedEntity;
import io.mycelium.actors.event.Cause;
import io.mycelium.actors.event.Decision;
import io.mycelium.actors.event.Envelope;
import io.mycelium.actors.event.EventCodec;
import io.mycelium.actors.event.Payload;
import io.mycelium.actors.instance.LeaseReply;
import io.mycelium.actors.instance.RunnerReport;
import io.mycelium.actors.task.TaskReply.Refused;
import io.mycelium.actors.task.body.Baseline;
import io.mycelium.actors.task.body.Work;
import io.mycelium.api.TaskId;
import io.mycelium.runtime.lifecycle.Lease;
import java.util.List;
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
 * The event-sourced entity of one task: it takes the submission, places the task and records the
 * outcome of each attempt.
 *
 * <p>{@link WaitingSteps} finds a node, and {@link CurrentAttempt} does the rest of an attempt;
 * both return events. After those are stored, {@code entered} closes the attempt that ended and
 * {@code drive} acts on the new state. A recovery runs only {@code drive}, and restarts the time
 * limits. A task has few events, so it takes no snapshots.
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
  private final TaskAlarms alarms;
  private final QueueClient queue;
  private final WaitingSteps steps;
  private final AwaitingEnd awaiting = new AwaitingEnd();
  private final TaskPast past = new TaskPast();
  private final ContinuingAttempt continuing = new ContinuingAttempt();
  private final TaskContent content;
  private final CurrentAttempt attempt;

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

    this.content = new TaskContent(task, ports.keys(), context);

    this.alarms = new TaskAlarms(context, timers, ports);
    ActorRef<TaskCommand> self = context.getSelf();
    Runnable wake = () -> self.tell(new TaskCommand.TryPlace());
    this.queue = new QueueClient(task, ports, wake);
    this.steps = new WaitingSteps(ports, queue, alarms, wake);
    this.attempt =
        new CurrentAttempt(task, ports, context, new CurrentAttempt.Shared(content, alarms, queue));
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
    attempt.applied(event, after);
    continuing.applied(event, after);
    content.applied(event);
  }

  @Override
  protected Optional<TaskState> fromStub(Payload payload) {
    return ArchivedTask.stateOf(payload);
  }

  @Override
  protected Cause causeOf(TaskCommand command) {
    return TaskCauses.of(command, attempt.origin()).withTask(task);
  }

  @Override
  protected Decision<TaskEvent, TaskState> decide(TaskState state, TaskCommand command) {
    if (content.holdsBack(state, isArchived(), command)) {
      return Decision.stash();
    }
    Optional<List<TaskEvent>> ofPause = attempt.whilePaused(state, command);
    if (ofPause.isPresent()) {
      reportActivity(state);
      return carry(state, ofPause.get());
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
      case TaskCommand.NodeEnded ended -> carry(state, attempt.nodeEnded(state, ended, past));
      case TaskCommand.Move(var from, _, var replyTo) ->
          carry(
                  state,
                  attempt.mayRunCutOff(state)
                      ? List.of()
                      : TaskMoves.move(state, from, queue.view()))
              .thenReply(replyTo::tell, this::described);
      case TaskCommand.Steer steer ->
          carry(state, Steering.steer(state, steer, queue.view()))
              .thenReply(steer.replyTo()::tell, this::described);
      case TaskCommand.KeepLog(long number, var log, var replyTo) ->
          Decision.<TaskEvent, TaskState>persistAll(
                  isArchived() || content.isErased()
                      ? List.of()
                      : KeptFiles.keep(state, number, log))
              .thenReply(replyTo::tell, this::described);
      case TaskCommand.Describe(var replyTo) -> Decision.reply(replyTo::tell, described(state));
      case TaskCommand.AwaitEnd(var replyTo) -> awaitEnd(state, replyTo);
      case TaskCommand.LeaseLost lost -> carry(state, attempt.leaseLost(state, lost));
      case TaskCommand.LeaseOutdated(Lease lease) ->
          carry(state, attempt.leaseOutdated(state, lease));
      case TaskCommand.FromInstance(LeaseReply reply) ->
          carry(state, attempt.fromInstance(state, reply));
      case TaskCommand.FromRunner(RunnerReport report) -> fromRunner(state, report);
      case TaskCommand.FromWorker(var node, RunnerReport report) ->
          attempt.ranOn(state, report, node) ? fromRunner(state, report) : Decision.none();
      case TaskCommand.Offer offer -> offered(state, offer);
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
    attempt.recovered();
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
            TaskDescriptions.describe(
                known, attempt.progress(), past, queue, ports.clock().instant()))
        : new TaskReply.Unknown(task);
  }

  private Decision<TaskEvent, TaskState> cancel(TaskState state, TaskCommand.Cancel command) {
    return state instanceof TaskState.Open open
        ? carry(state, TaskDecisions.cancel(open, command.cause().principal()))
            .thenReply(command.replyTo()::tell, this::accepted)
        : carry(state, Withdrawal.events(task, state, command.cause()))
            .thenReply(command.replyTo()::tell, after -> TaskDescriptions.notOpen(task, after));
  }

  private Decision<TaskEvent, TaskState> offered(TaskState state, TaskCommand.Offer command) {
    if (!attempt.wants(state, command)) {
      return Decision.reply(command.replyTo()::tell, new TaskReply.Unknown(task));
    }
    Optional<List<TaskEvent>> events = attempt.offered(state, command.offer());
    return events.isEmpty()
        ? Decision.none()
        : carry(state, events.get())
            .thenRun(after -> attempt.offerStored(after, command.offer()))
            .thenReply(command.replyTo()::tell, this::accepted);
  }

  private Decision<TaskEvent, TaskState> fromRunner(TaskState state, RunnerReport report) {
    if (!report.task().equals(task)) {
      return Decision.none();
    }
    attempt.heard(state, report);
    if (!attempt.isCurrent(report)) {
      return Decision.persistAll(attempt.stale(state, report));
    }
    if (report instanceof RunnerReport.Progress progress && !(state instanceof TaskState.Paused)) {
      if (attempt.progressed(state, progress)) {
        awaiting.inform(() -> described(state));
      }
      return Decision.persistAll(attempt.declared(state, progress));
    }
    return carry(state, attempt.reported(state, report));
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
                  past.times()
                      .of(
                          open,
                          attempt.progress(),
                          ports.fleet().current(),
                          ports.clock().instant()));
    }
  }

  private Decision<TaskEvent, TaskState> tick(TaskState state) {
    reportActivity(state);
    return carry(state, attempt.tick(state));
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
    attempt.changed(before, after);
    drive(after);
    if (after instanceof TaskState.Open
        && (before instanceof TaskState.Paused || after instanceof TaskState.Paused)) {
      awaiting.inform(() -> described(after));
    }
  }

  /** Sends the requests and sets the timers that the state needs; safe to repeat. */
  private void drive(TaskState state) {
    attempt.drive(state);
    switch (state) {
      case TaskState.Absent _ -> alarms.absent();
      case TaskState.Waiting waiting -> alarms.waiting(TaskDecisions.pause(waiting));
      case TaskState.Attempting _ -> {}
      case TaskState.Ended ended -> {
        steps.reset(ended);
        alarms.ended(attempt.awaitsLease());
      }
    }
    reportActivity(state);
  }

  private TaskReply accepted(TaskState state) {
    return TaskDescriptions.accepted(task, state, attempt.progress());
  }
}
