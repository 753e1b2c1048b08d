package io.mycelium.actors.task;

import io.mycelium.actors.event.TaskOrigin;
import io.mycelium.actors.instance.RunnerCommand;
import io.mycelium.actors.instance.RunnerReport;
import io.mycelium.actors.keyvalue.StateFolderMark;
import io.mycelium.actors.task.body.Baseline;
import io.mycelium.actors.task.body.Work;
import io.mycelium.api.TaskId;
import io.mycelium.runtime.lifecycle.Lease;
import java.util.List;
import java.util.Objects;
import org.apache.pekko.actor.typed.ActorRef;

/** Sends a task's commands to the runner of its attempt, once the lease on it is granted. */
final class RunnerClient {
  private final TaskId task;
  private final TaskContent content;
  private final TaskPorts ports;
  private final ActorRef<RunnerReport> reports;

  /** The attempt that this entity has started and has had no report of; 0 for none. */
  private long unconfirmed;

  private boolean hasMarkedState;

  /**
   * Creates the client of one task.
   *
   * @param reports receives the runners' reports
   * @param content decrypts the stored input
   */
  RunnerClient(TaskId task, ActorRef<RunnerReport> reports, TaskContent content, TaskPorts ports) {
    this.ports = ports;
    this.content = content;
    this.task = task;
    this.reports = reports;
  }

  /** Starts the attempt, or stops it if that is wanted by now. */
  void startOrStop(TaskState.Running running, AttemptProgress memory) {
    ActorRef<RunnerCommand> runner = memory.runner(running.order().body());
    if (runner == null) {
      return;
    }
    if (running.cancelling()) {
      runner.tell(new RunnerCommand.Cancel(task, running.attempt()));
      return;
    }
    unconfirmed = running.attempt();
    Work work = running.order().body().work();
    Baseline baseline = work.options().baseline();
    List<Lease> all = running.leases();
    runner.tell(
        new RunnerCommand.Start(
            all.getFirst(),
            all.subList(1, all.size()),
            work.operation(),
            content.input(work.input()),
            reports,
            CutOffDecisions.continuation(running.order().body()).toMillis(),
            work.files(),
            work.options().milliCpus(),
            work.options().priority(),
            work.onCutOff() instanceof Work.OnCutOff.Offline(var limit) ? limit.toMillis() : 0,
            content.isErasable(),
            TaskOrigin.Endless.isSubmittedWith(running.order().cause()),
            running.order().lane(),
            work.options().batch() != null,
            ports.adoptionRules().terms(running),
            baseline == null ? null : baseline.settings(),
            !running.order().lane().job().isEmpty() && !work.options().hasOwnSandbox(),
            Objects.requireNonNullElse(work.options().memoryBytes(), 0L)));
  }

  /** Repeats the order that resumes an adopted attempt, which a recovery may have left unsent. */
  void resumeAgain(TaskState.Running running, AttemptProgress memory) {
    if (running.program() != null && running.program().adopted()) {
      startOrStop(running, memory);
    }
  }

  /** The runner has reported on the current attempt. */
  void reported() {
    unconfirmed = 0;
  }

  /** Marks the task's component if the report says that its state folder has had content. */
  void markState(RunnerReport report, TaskState state) {
    if (report.usedState() && !hasMarkedState && state instanceof TaskState.Known known) {
      hasMarkedState = true;
      StateFolderMark.set(known.order().body().loads().getFirst().component(), ports.entities());
    }
  }

  /** Tells the runner the attempt's current other leases. */
  void rebound(TaskState.Running running, AttemptProgress memory) {
    ActorRef<RunnerCommand> runner = memory.runner(running.order().body());
    if (runner != null) {
      List<Lease> all = running.leases();
      runner.tell(new RunnerCommand.Rebound(task, running.attempt(), all.subList(1, all.size())));
    }
  }

  /**
   * Asks for the attempt's status, and repeats a start or a stop that may have been lost.
   *
   * @param giveBack whether the node is to give the attempt back, unless it has started
   */
  void watch(TaskState.Running running, AttemptProgress memory, boolean giveBack) {
    ActorRef<RunnerCommand> runner = memory.runner(running.order().body());
    if (runner == null) {
      return;
    }
    if (running.cancelling()) {
      runner.tell(new RunnerCommand.Cancel(task, running.attempt()));
    } else if (unconfirmed == running.attempt()) {
      startOrStop(running, memory);
      return;
    }
    memory.runnerAsked(ports.nanos().getAsLong());
    runner.tell(new RunnerCommand.Watch(task, running.attempt(), reports, giveBack));
  }

  /** Asks whether the returned node lacks the attempt's program; otherwise there is no answer. */
  void watch(TaskState.Paused paused, AttemptProgress grants) {
    ActorRef<RunnerCommand> runner = grants.runner(paused.order().body());
    if (runner != null) {
      runner.tell(new RunnerCommand.Watch(task, paused.attempt(), reports));
    }
  }

  /** Stops an attempt that has not run to its end, and lets the node delete an adoptable one. */
  void close(TaskState.Attempting old, TaskState after, AttemptProgress memory) {
    boolean done =
        after instanceof TaskState.Ended ended && ended.outcome() == TaskState.Outcome.SUCCEEDED;
    ActorRef<RunnerCommand> runner = memory.runner(old.order().body());
    boolean isLeft =
        old instanceof TaskState.Running running
            ? !done || running.program() != null
            : old instanceof TaskState.Paused;
    if (isLeft && runner != null) {
      runner.tell(new RunnerCommand.Cancel(task, old.attempt()));
    }
  }
}
