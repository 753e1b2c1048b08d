package io.mycelium.actors.task;

import io.mycelium.actors.event.Cause;
import io.mycelium.actors.event.TaskOrigin;
import io.mycelium.actors.instance.AttemptFiles;
import io.mycelium.actors.instance.TaskFile;
import io.mycelium.actors.task.body.Baseline;
import io.mycelium.actors.task.body.NetworkTask;
import io.mycelium.actors.task.body.Scheduling;
import io.mycelium.api.ComponentId;
import io.mycelium.api.NodeId;
import io.mycelium.api.TaskId;
import io.mycelium.api.Version;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.Lane;
import io.mycelium.runtime.event.Folding;
import io.mycelium.runtime.lifecycle.Lease;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The state of {@link TaskActor}. INVARIANT: attempt numbers only grow, and only a retry changes an
 * ended task. An event that does not fit the state is a bug and throws.
 */
public sealed interface TaskState extends Folding<TaskEvent, TaskState> {

  /**
   * The submitted work, with the cause of its latest submission or retry.
   *
   * @param body as submitted, plus the input files from the predecessors that have succeeded
   * @param preferred the nodes that an attempt has named for its successors; each is tried once
   * @param logs the stored logs of the latest {@value #MAX_LOGS} attempts that have one
   * @param awaited the predecessors that have not succeeded yet
   * @param failure the last failed attempt since that submission or retry; null for none
   * @param outOfRoomOn the nodes that it has left for lack of disk space since its last retry
   */
  record Order(
      TaskId task,
      NetworkTask body,
      Digest bodyDigest,
      Cause cause,
      List<NodeId> preferred,
      List<TaskEvent.LogKept> logs,
      List<TaskId> awaited,
      TaskEvent.@Nullable AttemptFailed failure,
      List<NodeId> outOfRoomOn) {
    /** The most logs that the state lists; the events list all. */
    public static final int MAX_LOGS = 100;

    /** Copies the lists. */
    public Order {
      preferred = List.copyOf(preferred);
      logs = List.copyOf(logs);
      awaited = List.copyOf(awaited);
      outOfRoomOn = List.copyOf(outOfRoomOn);
    }

    /** An order that prefers no node. */
    public Order(TaskId task, NetworkTask body, Digest bodyDigest, Cause cause) {
      this(
          task,
          body,
          bodyDigest,
          cause,
          List.of(),
          List.of(),
          body.work().options().predecessors(),
          null,
          List.of());
    }

    Scheduling options() {
      return body.work().options();
    }

    Lane lane() {
      return new Lane(
          cause.principal(),
          switch (origin()) {
            case TaskOrigin.OfJob item -> TaskOrigin.OfJob.idOf(item.job()).value();
            case TaskOrigin.Step _ -> "step";
            case TaskOrigin.Direct _, TaskOrigin.ScheduledRun _, TaskOrigin.Endless _ -> "";
          });
    }

    /** The work that the task runs for; direct once a user has retried the task itself. */
    public TaskOrigin origin() {
      return TaskOrigin.of(task, cause);
    }

    /** The body of a retry, which may bring another baseline. */
    NetworkTask bodyWith(@Nullable Baseline baseline) {
      return baseline == null ? body : body.withBaseline(baseline);
    }

    private Order retried(Cause by, @Nullable Baseline baseline) {
      return new Order(
          task, bodyWith(baseline), bodyDigest, by, List.of(), logs, awaited, null, List.of());
    }

    int retriesUsed() {
      return failure == null ? 0 : failure.retry();
    }

    private Order failing(TaskEvent.AttemptFailed failed, NodeId node) {
      List<NodeId> left =
          failed.usesRetry()
              ? List.of()
              : Stream.concat(outOfRoomOn.stream(), Stream.of(node)).toList();
      return new Order(task, body, bodyDigest, cause, preferred, logs, awaited, failed, left);
    }

    private Order inheriting(TaskEvent.PredecessorSucceeded done) {
      List<TaskFile> files =
          Stream.concat(body.work().files().stream(), done.inputs().stream()).toList();
      List<TaskId> left = awaited.stream().filter(id -> !id.equals(done.predecessor())).toList();
      NetworkTask more = body.with(body.work().withFiles(files));
      return new Order(task, more, bodyDigest, cause, preferred, logs, left, failure, outOfRoomOn);
    }

    private Order preferring(List<NodeId> nodes) {
      return new Order(task, body, bodyDigest, cause, nodes, logs, awaited, failure, outOfRoomOn);
    }

    private Order with(TaskEvent.LogKept log) {
      List<TaskEvent.LogKept> all =
          Stream.concat(logs.stream().filter(each -> !each.equals(log)), Stream.of(log)).toList();
      List<TaskEvent.LogKept> more = all.subList(Math.max(0, all.size() - MAX_LOGS), all.size());
      return new Order(
          task, body, bodyDigest, cause, preferred, more, awaited, failure, outOfRoomOn);
    }

    private Order tried(NodeId node) {
      return preferring(preferred.stream().filter(each -> !each.equals(node)).toList());
    }
  }

  /** One incarnation of a node. */
  record NodeStart(NodeId node, long incarnation) {}

  /** The task has not been submitted. */
  record Absent() implements TaskState {
    @Override
    public TaskState after(TaskEvent event) {
      return event instanceof TaskEvent.Submitted(var task, var body, var bodyDigest, var cause, _)
          ? new Waiting(new Order(task, body, bodyDigest, cause), 0, Losses.NONE)
          : refuse(event);
    }
  }

  /** A task that was submitted. */
  sealed interface Known extends TaskState {
    /** The submitted work. */
    Order order();

    /** The number of the last attempt; 0 before the first. */
    long attempt();
  }

  /** A task that has not ended. */
  sealed interface Open extends Known {
    /** The task's lost attempts. */
    Losses losses();
  }

  /** An attempt that is under way on a node. */
  sealed interface Attempting extends Open {
    /** The node that the attempt is placed on. */
    NodeId node();

    /** The incarnation of that node. */
    long incarnation();

    /** The dependencies that the attempt also leases; each comes after its own dependencies. */
    List<NetworkTask.Need> besides();

    /** All components that the attempt leases; the first runs the operation. */
    default List<NetworkTask.Need> needs() {
      List<NetworkTask.Need> loads = order().body().loads();
      return besides().isEmpty()
          ? loads
          : Stream.concat(loads.stream(), besides().stream()).toList();
    }

    /** Whether the task itself names the component, so that the attempt ends with its lease. */
    default boolean names(ComponentId component) {
      return order().body().loads().stream().anyMatch(need -> need.component().equals(component));
    }
  }

  /** The task waits for a node, for its first attempt or after a lost or failed one. */
  record Waiting(Order order, long attempt, Losses losses) implements Open {
    /** The failure of the last attempt, if the task waits for its retry. */
    Optional<TaskEvent.AttemptFailed> failure() {
      return Optional.ofNullable(order.failure()).filter(failed -> failed.attempt() == attempt);
    }

    /** Whether its time or its predecessors must be checked before it is placed. */
    boolean isDeferred() {
      return attempt == 0 && (order.options().at() != null || !order.awaited().isEmpty());
    }

    @Override
    public TaskState after(TaskEvent event) {
      return switch (event) {
        case TaskEvent.Placed(long next, NodeId node, long incarnation, var besides)
            when next == attempt + 1 ->
            new Placed(order.tried(node), next, node, incarnation, besides, losses);
        case TaskEvent.IsolationRaised(long number, String evidence) when number == attempt ->
            new Waiting(order, attempt, losses.suspecting(evidence));
        case TaskEvent.PredecessorSucceeded done
            when order.awaited().contains(done.predecessor()) ->
            new Waiting(order.inheriting(done), attempt, losses);
        case TaskEvent.Held(long number) when number == attempt ->
            new Waiting(order, attempt, losses.holding());
        case TaskEvent.LogKept log -> new Waiting(order.with(log), attempt, losses);
        case TaskEvent.Failed end when end.attempt() == attempt -> Ended.of(this, end);
        case TaskEvent.Cancelled end when end.attempt() == attempt -> Ended.of(this, end);
        case TaskEvent.StaleRefused ignored -> this;
        default -> refuse(event);
      };
    }
  }

  /** A node was chosen, and the task's components are being prepared there. */
  record Placed(
      Order order,
      long attempt,
      NodeId node,
      long incarnation,
      List<NetworkTask.Need> besides,
      Losses losses)
      implements Attempting {
    /** Copies the list. */
    public Placed {
      besides = List.copyOf(besides);
    }

    @Override
    public TaskState after(TaskEvent event) {
      return switch (event) {
        case TaskEvent.Running(long number, List<Lease> leases) when number == attempt ->
            new Running(order, attempt, node, incarnation, besides, leases, false, losses, null);
        case TaskEvent.LogKept log ->
            new Placed(order.with(log), attempt, node, incarnation, besides, losses);
        case TaskEvent.AttemptLost lost when lost.attempt() == attempt ->
            new Waiting(order, attempt, losses.and(this, lost.orderly()));
        case TaskEvent.Cancelled end when end.attempt() == attempt -> Ended.of(this, end);
        case TaskEvent.StaleRefused ignored -> this;
        default -> refuse(event);
      };
    }
  }

  /**
   * The operation runs, or is about to be started.
   *
   * @param cancelling whether a cancellation was requested
   * @param program null unless the node has declared the attempt adoptable
   */
  record Running(
      Order order,
      long attempt,
      NodeId node,
      long incarnation,
      List<NetworkTask.Need> besides,
      List<Lease> leases,
      boolean cancelling,
      Losses losses,
      @Nullable KeptProgram program)
      implements Attempting {
    /** Copies the lists. */
    public Running {
      besides = List.copyOf(besides);
      leases = List.copyOf(leases);
    }

    /** The time limit, less the time that the attempt ran before its last adoption. */
    Duration timeLeft() {
      Duration limit = order.body().work().timeLimit();
      return program == null ? limit : limit.minus(program.ranBefore());
    }

    private Running with(Order next) {
      return new Running(
          next, attempt, node, incarnation, besides, leases, cancelling, losses, program);
    }

    private Running with(long under, List<Lease> held, KeptProgram kept) {
      return new Running(order, attempt, node, under, besides, held, cancelling, losses, kept);
    }

    @Override
    public TaskState after(TaskEvent event) {
      return switch (event) {
        case TaskEvent.AttemptLost lost when lost.attempt() == attempt ->
            new Waiting(order, attempt, losses.and(this, lost.orderly()));
        case TaskEvent.AttemptFailed failed when failed.attempt() == attempt ->
            new Waiting(order.failing(failed, node), attempt, losses.afterFailure(node));
        case TaskEvent.Rebound(long number, var needed, var held) when number == attempt ->
            new Running(
                order, attempt, node, incarnation, needed, held, cancelling, losses, program);
        case TaskEvent.Preferred(long number, List<NodeId> nodes) when number == attempt ->
            with(order.preferring(nodes));
        case TaskEvent.Adoptable declared when declared.attempt() == attempt ->
            with(incarnation, leases, KeptProgram.after(program, declared));
        case TaskEvent.Paused pause when pause.attempt() == attempt && program != null ->
            new Paused(this, pause);
        case TaskEvent.CancelRequested(long number, String principal) when number == attempt ->
            new Running(order, attempt, node, incarnation, besides, leases, true, losses, program);
        case TaskEvent.LogKept log -> with(order.with(log));
        case TaskEvent.Succeeded end when end.attempt() == attempt -> Ended.of(this, end);
        case TaskEvent.Failed end when end.attempt() == attempt -> Ended.of(this, end);
        case TaskEvent.Cancelled end when end.attempt() == attempt -> Ended.of(this, end);
        case TaskEvent.StaleRefused ignored -> this;
        default -> refuse(event);
      };
    }
  }

  /**
   * The attempt's incarnation has ended, and the next one may offer its program.
   *
   * @param last the attempt as it last ran; its leases have ended
   */
  record Paused(Running last, TaskEvent.Paused pause) implements Attempting {

    @Override
    public Order order() {
      return last.order();
    }

    @Override
    public long attempt() {
      return last.attempt();
    }

    @Override
    public Losses losses() {
      return last.losses();
    }

    @Override
    public NodeId node() {
      return last.node();
    }

    @Override
    public long incarnation() {
      return last.incarnation();
    }

    @Override
    public List<NetworkTask.Need> besides() {
      return last.besides();
    }

    @Override
    public TaskState after(TaskEvent event) {
      return switch (event) {
        case TaskEvent.Adopted adopted when adopted.attempt() == attempt() ->
            last.with(
                adopted.leases().getFirst().incarnation(),
                adopted.leases(),
                Objects.requireNonNull(last.program()).after(adopted));
        case TaskEvent.Paused _, TaskEvent.AttemptLost _, TaskEvent.Outcome _ -> last.after(event);
        case TaskEvent.LogKept log -> new Paused(last.with(order().with(log)), pause);
        case TaskEvent.StaleRefused _ -> this;
        default -> refuse(event);
      };
    }
  }

  /**
   * The task has ended.
   *
   * @param suspicion as in {@link Losses}; a retry does not clear it
   * @param outputs the output files of the last attempt
   * @param version the release that the last attempt ran; null if it did not run
   * @param code as in {@link TaskFailure#of(String, String)}
   */
  record Ended(
      Order order,
      long attempt,
      Outcome outcome,
      String reason,
      byte @Nullable [] result,
      String suspicion,
      List<TaskFile> outputs,
      @Nullable Version version,
      @Nullable String code)
      implements Known {
    /** Copies the list. */
    public Ended {
      outputs = List.copyOf(outputs);
    }

    private static Ended of(Open last, TaskEvent.Outcome end) {
      AttemptFiles files = end.files();
      TaskFile log = files == null ? null : files.log();
      return new Ended(
          log == null ? last.order() : last.order().with(new TaskEvent.LogKept(end.attempt(), log)),
          end.attempt(),
          switch (end) {
            case TaskEvent.Succeeded _ -> Outcome.SUCCEEDED;
            case TaskEvent.Failed _ -> Outcome.FAILED;
            case TaskEvent.Cancelled _ -> Outcome.CANCELLED;
          },
          switch (end) {
            case TaskEvent.Succeeded _ -> "";
            case TaskEvent.Failed failed -> failed.reason();
            case TaskEvent.Cancelled cancelled -> cancelled.reason();
          },
          end instanceof TaskEvent.Succeeded succeeded ? succeeded.result() : null,
          last.losses().suspicion(),
          files == null ? List.of() : files.outputs(),
          last instanceof Running running ? running.leases().getFirst().version() : null,
          end instanceof TaskEvent.Failed failed ? failed.code() : null);
    }

    @Override
    public TaskState after(TaskEvent event) {
      if (event instanceof TaskEvent.LogKept log) {
        return new Ended(
            order.with(log), attempt, outcome, reason, result, suspicion, outputs, version, code);
      }
      return event instanceof TaskEvent.Retried(long number, Cause cause, var baseline)
              && number == attempt
              && outcome != Outcome.SUCCEEDED
          ? new Waiting(order.retried(cause, baseline), attempt, Losses.NONE.suspecting(suspicion))
          : refuse(event);
    }
  }

  /** How a task ended. */
  enum Outcome {
    /** With a result. */
    SUCCEEDED,
    /** With an error, or after too many lost attempts. */
    FAILED,
    /** On request. */
    CANCELLED
  }

  /** Fails: the event does not follow from this state. */
  default TaskState refuse(TaskEvent event) {
    throw new IllegalStateException("event %s does not follow from %s".formatted(event, this));
  }
}
