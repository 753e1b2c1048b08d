package io.mycelium.actors.task;

import io.mycelium.actors.event.Cause;
import io.mycelium.actors.event.Envelope;
import io.mycelium.actors.instance.AttemptOffer;
import io.mycelium.actors.instance.LeaseReply;
import io.mycelium.actors.instance.RunnerReport;
import io.mycelium.actors.placement.BaselineRules;
import io.mycelium.actors.placement.FleetView;
import io.mycelium.actors.task.body.NetworkTask;
import io.mycelium.api.NodeId;
import io.mycelium.api.TaskId;
import io.mycelium.runtime.lifecycle.Lease;
import io.mycelium.runtime.lifecycle.LeaseHolder;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.jspecify.annotations.Nullable;

/**
 * The current attempt of a task: its leases, its runner, its progress and its adoption. Nothing
 * here is stored, so after a recovery the leases are requested and the runner is watched again.
 *
 * <p>The methods that take a message return the events that follow from it. The entity stores them,
 * and then calls {@link #changed} and {@link #drive}.
 */
final class CurrentAttempt {
  private final TaskId task;
  private final TaskPorts ports;
  private final ActorContext<TaskCommand> context;
  private final TaskContent content;
  private final TaskAlarms alarms;
  private final QueueClient queue;
  private final LeaseClient leases;
  private final RunnerClient runner;
  private final EarlierAttempts earlier;
  private Cause origin;
  private AttemptProgress memory;

  /** Null unless the attempt is paused. */
  private @Nullable AdoptionSteps adoption;

  /** The parts of the entity that the task also uses between its attempts. */
  record Shared(TaskContent content, TaskAlarms alarms, QueueClient queue) {}

  CurrentAttempt(TaskId task, TaskPorts ports, ActorContext<TaskCommand> context, Shared shared) {
    this.task = task;
    this.ports = ports;
    this.context = context;
    this.content = shared.content();
    this.alarms = shared.alarms();
    this.queue = shared.queue();
    this.leases =
        new LeaseClient(
            task, ports, context.messageAdapter(LeaseReply.class, TaskCommand.FromInstance::new));
    ActorRef<RunnerReport> reports =
        context.messageAdapter(RunnerReport.class, TaskCommand.FromRunner::new);
    this.runner = new RunnerClient(task, reports, content, ports);
    this.earlier = new EarlierAttempts(lease -> leases.stop(lease, reports), ports.nanos());
    this.origin = Cause.of("core:task", "drive").withTask(task);
    this.memory = new AttemptProgress(0, now());
  }

  /** The cause of the task's submission or last retry, in whose name the attempt acts. */
  Cause origin() {
    return origin;
  }

  AttemptProgress progress() {
    return memory;
  }

  /** Whether an instance may still grant a lease, which must then be given back. */
  boolean awaitsLease() {
    return leases.awaitsReply();
  }

  /** Takes each event with the state after it, also during a recovery. */
  void applied(Envelope event, TaskState after) {
    earlier.applied(event, after);
  }

  void recovered() {
    if (adoption != null) {
      // A write has failed, and may have stored an adoption or a later pause.
      adoption = null;
      memory = new AttemptProgress(0, now());
    }
    memory.endSilence();
  }

  /** Acts once on a stored change: closes the attempt that ended, or instructs the runner. */
  void changed(TaskState before, TaskState after) {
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
      memory.phaseStarted(now());
      runner.startOrStop(running, memory);
    }
  }

  /** Requests the leases and sets the timers that the state's attempt needs; safe to repeat. */
  void drive(TaskState state) {
    if (state instanceof TaskState.Known known) {
      origin = known.order().cause();
    }
    if (state instanceof TaskState.Paused paused) {
      if (adoption == null) {
        adoption = new AdoptionSteps(paused, ports, leases, runner, queue);
      }
      memory = adoption.grants();
      alarms.paused();
      return;
    }
    adoption = null;
    if (state instanceof TaskState.Attempting current) {
      if (memory.attempt() != current.attempt()) {
        memory = new AttemptProgress(current.attempt(), now());
      }
      leases.acquire(current, memory, origin);
      alarms.attempting();
    }
    if (state instanceof TaskState.Running running) {
      alarms.limit(running.timeLeft());
    }
  }

  /** Checks the time limits, renews the leases, and repeats the requests that may be lost. */
  List<TaskEvent> tick(TaskState state) {
    if (state instanceof TaskState.Placed placed) {
      List<TaskEvent> ended =
          memory.unprepared(placed, ports.settings().prepareLimit(), queue.view(), now());
      if (!ended.isEmpty()) {
        return ended;
      }
      leases.acquire(placed, memory, origin);
      leases.renew(placed, memory.leases(placed.needs()));
    }
    return state instanceof TaskState.Running running ? tick(running, now()) : List.of();
  }

  private List<TaskEvent> tick(TaskState.Running running, long now) {
    FleetView view = queue.view();
    List<TaskEvent> expired = memory.expired(running, ports.settings(), view, now);
    if (!expired.isEmpty()) {
      return expired;
    }
    leases.renew(running, running.leases());
    runner.watch(running, memory, queue.wantsBack(running, memory, now));
    List<TaskEvent> selected =
        memory.lost().isEmpty() ? List.of() : Rebinding.selected(running, view);
    return selected.isEmpty() ? askForMore(running) : selected;
  }

  /** Takes the reply of an instance to a request for a lease. */
  List<TaskEvent> fromInstance(TaskState state, LeaseReply reply) {
    LeaseHolder holder = reply.asked().holder();
    long attempt = holder.attempt();
    if (!holder.task().equals(task)) {
      context.getLog().warn("{}: ignored {}, which is not addressed to this task", task, reply);
      return List.of();
    }
    leases.heard(reply);
    if (!(state instanceof TaskState.Attempting current) || current.attempt() != attempt) {
      if (reply instanceof LeaseReply.Granted(Lease lease, var runner)) {
        leases.release(lease, origin);
      }
      return List.of();
    }
    if (current instanceof TaskState.Placed) {
      memory.versionLimit(reply, now());
    }
    return switch (reply) {
      case LeaseReply.Granted granted -> granted(current, ports.runners().apply(granted));
      case LeaseReply.Preparing(var asked, String phase, double fraction) -> {
        if (current instanceof TaskState.Placed) {
          memory.preparing(asked.component(), phase, fraction);
        }
        yield List.of();
      }
      case LeaseReply.Refused refused -> refused(current, refused);
    };
  }

  private List<TaskEvent> refused(TaskState.Attempting current, LeaseReply.Refused refusal) {
    var component = refusal.asked().component();
    if (current instanceof TaskState.Running && !current.names(component)) {
      memory.lost().refused(component, refusal.reason());
      return List.of();
    }
    String text = "%s refused: %s".formatted(component, refusal.reason());
    memory.refused(text);
    if (current instanceof TaskState.Running running) {
      // The reply to a renewal tells whether the leases, or their node, have ended.
      leases.renew(running, running.leases());
      return List.of();
    }
    return switch (refusal.kind()) {
      case LOAD_FAILED -> {
        String reason = "%s can't be loaded: %s".formatted(component, refusal.reason());
        yield TaskDecisions.loadFailed(current, reason, queue.view());
      }
      case NODE_ENDED -> nodeEnded(current, text);
      case DRAINED -> TaskDecisions.refusedByDrain(current, text);
      case OTHER ->
          refusal.retryable() && objection(current).isEmpty()
              ? List.of()
              : TaskDecisions.lost(current, current.attempt(), text);
    };
  }

  /** Other tasks wait for the end of a pin; one with a baseline goes to another node, or fails. */
  private Optional<String> objection(TaskState.Attempting current) {
    return BaselineRules.objection(current.order().body(), current.node(), queue.view().releases());
  }

  private List<TaskEvent> nodeEnded(TaskState.Attempting current, String reason) {
    earlier.stopped(current.attempt());
    leases.askWhyEnded(current, reason, context.getSelf());
    return List.of();
  }

  private List<TaskEvent> granted(TaskState.Attempting current, LeaseReply.Granted granted) {
    Lease lease = granted.lease();
    if (AdoptionDecisions.isSuperseded(current, lease)) {
      return List.of();
    }
    boolean isNeeded = current.needs().stream().anyMatch(need -> need.isMetBy(lease));
    if (!isNeeded || !lease.node().equals(current.node())) {
      context.getLog().warn("{}: {} is not for attempt {}", task, lease, current.attempt());
      return List.of();
    }
    if (current instanceof TaskState.Running running) {
      return grantedAgain(running, granted);
    }
    memory.granted(granted);
    Optional<String> objection = objection(current);
    if (objection.isPresent()) {
      return TaskDecisions.lost(current, current.attempt(), objection.get());
    }
    List<NetworkTask.Need> needs = current.needs();
    List<Lease> all = memory.leases(needs);
    if (all.size() < needs.size()) {
      return askForMore(current);
    }
    return earlier.holdsBack(memory)
        ? List.of()
        : TaskDecisions.granted(current, current.attempt(), all);
  }

  private List<TaskEvent> grantedAgain(TaskState.Running running, LeaseReply.Granted granted) {
    boolean isHeld = running.leases().contains(granted.lease());
    if (!isHeld && running.names(granted.lease().component())) {
      leases.release(granted.lease(), origin);
      String why = "lease on %s was replaced".formatted(granted.lease().component());
      return TaskDecisions.lostAndPlaced(running, running.attempt(), why, queue.view());
    }
    boolean known = memory.runner(running.order().body()) != null;
    memory.granted(granted);
    if (!known) {
      runner.watch(running, memory, false);
    }
    return isHeld ? askForMore(running) : Rebinding.leased(running, granted.lease());
  }

  /** Requests the leases that the attempt still lacks. */
  private List<TaskEvent> askForMore(TaskState.Attempting current) {
    leases.acquire(current, memory, origin);
    return List.of();
  }

  /** A lease has ended; that of a mere dependency is asked for again. */
  List<TaskEvent> leaseLost(TaskState state, TaskCommand.LeaseLost lost) {
    Lease lease = lost.lease();
    if (!leases.isOurs(lease) || AdoptionDecisions.isSuperseded(state, lease)) {
      return List.of();
    }
    if (!Rebinding.isHeld(state, lease)) {
      String text = "lease lost: " + lost.reason();
      return lost.withNode()
              && state instanceof TaskState.Attempting current
              && current.attempt() == lease.attempt()
              && TaskDecisions.isNamed(state, lease)
          ? nodeEnded(current, text)
          : TaskDecisions.leaseLost(state, lease, text, queue.view());
    }
    if (memory.lost(lease, lost.reason(), now())) {
      alarms.leaseLost();
    }
    return List.of();
  }

  /** The version of a lease is no longer the one that its component should run. */
  List<TaskEvent> leaseOutdated(TaskState state, Lease lease) {
    leases.releaseIfOver(state, lease, origin);
    return Rebinding.isHeld(state, lease) ? Rebinding.selected(state, queue.view()) : List.of();
  }

  /** Whether a worker may send this report. */
  boolean ranOn(TaskState state, RunnerReport report, NodeId worker) {
    return earlier.ranOn(state, report.attempt(), worker);
  }

  /** Takes note of a report on any attempt; the current one may have waited for its end. */
  void heard(TaskState state, RunnerReport report) {
    runner.markState(report, state);
    if (earlier.stopped(report) && state instanceof TaskState.Placed placed) {
      leases.acquire(placed, memory, origin);
    }
    if (isCurrent(report) && !(state instanceof TaskState.Paused)) {
      runner.reported();
      memory.endSilence();
    }
  }

  boolean isCurrent(RunnerReport report) {
    return report.attempt() == memory.attempt();
  }

  /** Records the outcome of an earlier attempt, once. */
  List<TaskEvent> stale(TaskState state, RunnerReport report) {
    return content.encrypted(report, earlier.stale(state, report));
  }

  /** Takes the progress of an attempt that is not paused; true if its health has changed. */
  boolean progressed(TaskState state, RunnerReport.Progress progress) {
    boolean healthChanged = !Objects.equals(memory.health(), progress.health());
    if (memory.progress(progress, now()) && state instanceof TaskState.Running running) {
      alarms.limit(running.timeLeft());
    }
    return healthChanged;
  }

  /** Records that the attempt is adoptable, if its progress says so for the first time. */
  List<TaskEvent> declared(TaskState state, RunnerReport.Progress progress) {
    return progress.token() != null && state instanceof TaskState.Running running
        ? ports.adoptionRules().declared(running, progress.token(), false)
        : List.of();
  }

  /** Takes any other report on this attempt. */
  List<TaskEvent> reported(TaskState state, RunnerReport report) {
    if (report instanceof RunnerReport.Cancelled end
        && end.givenBack()
        && state instanceof TaskState.Running waits
        && !waits.cancelling()) {
      return RoomMoves.givenBack(waits, queue.roomElsewhere(waits, memory, now()));
    }
    List<TaskEvent> events =
        state instanceof TaskState.Paused paused && adoption != null
            ? adoption.reported(paused, report)
            : TaskDecisions.report(state, report, queue.view());
    return content.encrypted(
        report, events.stream().map(event -> measured(event, report)).toList());
  }

  private static TaskEvent measured(TaskEvent event, RunnerReport report) {
    return report.usage() != null && event instanceof TaskEvent.Measured end
        ? end.with(report.usage())
        : event;
  }

  /** The node's incarnation has ended, so the attempt is paused or lost. */
  List<TaskEvent> nodeEnded(TaskState state, TaskCommand.NodeEnded ended, TaskPast past) {
    return ports
        .adoptionRules()
        .nodeEnded(state, ended, past.times().entered(), memory.silence(now()), queue.view());
  }

  /** The events of a command that a pause handles in its own way; empty for any other. */
  Optional<List<TaskEvent>> whilePaused(TaskState state, TaskCommand command) {
    if (!(state instanceof TaskState.Paused paused) || adoption == null) {
      return Optional.empty();
    }
    Optional<List<TaskEvent>> events = adoption.decide(paused, command);
    memory = adoption.grants();
    return events;
  }

  /** Whether a paused attempt's program may still run under {@code on-cut-off}. */
  boolean mayRunCutOff(TaskState state) {
    return state instanceof TaskState.Paused paused && adoption != null && adoption.mayRun(paused);
  }

  /** Whether a node must keep the program that it offers for adoption. */
  boolean wants(TaskState state, TaskCommand.Offer command) {
    return AdoptionDecisions.wants(state, command.node(), command.offer())
        && !ports.adoption().removed().test(command.node());
  }

  /** The events of a wanted offer; empty if the node must get no answer. */
  Optional<List<TaskEvent>> offered(TaskState state, AttemptOffer offer) {
    if (offer.restarting()
        && !(state instanceof TaskState.Running own && own.incarnation() == offer.incarnation())) {
      // An answer would let the node record its stop, which ends an attempt that is adopted first.
      return Optional.empty();
    }
    if (!(state instanceof TaskState.Running running)
        || offer.incarnation() < running.incarnation()) {
      return Optional.of(List.of());
    }
    if (offer.incarnation() > running.incarnation()) {
      return Optional.of(ports.adoptionRules().paused(running, false, memory.silence(now())));
    }
    List<TaskEvent> events =
        ports.adoptionRules().declared(running, offer.token(), offer.restarting());
    if (offer.restarting() && running.program() == null && events.isEmpty()) {
      // The attempt would not be adopted, so the restart is not confirmed.
      return Optional.empty();
    }
    runner.resumeAgain(running, memory);
    return Optional.of(events);
  }

  /** Hands an offer to the pause, which the offer's own events may have begun. */
  void offerStored(TaskState after, AttemptOffer offer) {
    if (after instanceof TaskState.Paused paused && adoption != null) {
      adoption.offered(paused, offer);
      alarms.paused();
    }
  }

  private long now() {
    return ports.nanos().getAsLong();
  }
}
