package io.mycelium.actors.task;

import io.mycelium.actors.event.Cause;
import io.mycelium.actors.event.Envelope;
import io.mycelium.actors.instance.RunnerReport;
import io.mycelium.actors.placement.FleetView;
import io.mycelium.actors.task.body.Baseline;
import io.mycelium.actors.task.body.BodyDigest;
import io.mycelium.api.TaskId;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.jspecify.annotations.Nullable;

/**
 * The key of an erasable task, as its entity holds it. Events and state have only ciphertext, and
 * commands wait while the key is read, created or destroyed.
 */
final class TaskContent {
  private static final Duration RETRY_AFTER = Duration.ofSeconds(1);

  /** The first version of {@code task.submitted} that may be encrypted. */
  private static final int WITH_ENCRYPTION = 3;

  private final TaskId task;
  private final TaskKeys keys;
  private final ActorContext<TaskCommand> context;
  private byte @Nullable [] header;
  private byte @Nullable [] key;
  private Key status = Key.UNKNOWN;

  private enum Key {
    UNKNOWN,
    ASKED,
    KNOWN
  }

  TaskContent(TaskId task, TaskKeys keys, ActorContext<TaskCommand> context) {
    this.task = task;
    this.keys = keys;
    this.context = context;
  }

  void applied(Envelope event) {
    if (event.sequenceNr() == 1) {
      header =
          event.payload().version() >= WITH_ENCRYPTION
                  && TaskActor.EVENTS.decode(event.payload())
                      instanceof TaskEvent.Submitted submitted
              ? submitted.encryption()
              : null;
    }
  }

  /** A restart may have dropped the answer of the store. */
  void recovered() {
    status = Key.UNKNOWN;
  }

  /** Whether the command must wait; the request for its key then goes to the store. */
  boolean holdsBack(TaskState state, boolean archived, TaskCommand command) {
    boolean create =
        state instanceof TaskState.Absent
            && (command instanceof TaskCommand.Withdraw late ? late.submission() : command)
                instanceof TaskCommand.Submit submit
            && submit.erasable();
    // The stub of an archived task does not say whether it has a key.
    boolean needed =
        switch (command) {
          case TaskCommand.KeyRead _, TaskCommand.Stop _, TaskCommand.Idle _ -> false;
          case TaskCommand.Submit _, TaskCommand.Erase _ when archived -> true;
          default -> create || (header != null && state instanceof TaskState.Known);
        };
    if (needed && status == Key.UNKNOWN) {
      ask(keys.find(task, create));
    } else if (status == Key.KNOWN
        && key != null
        && command instanceof TaskCommand.Erase
        && state instanceof TaskState.Ended) {
      ask(keys.destroy(task).thenApply(_ -> Optional.empty()));
    }
    return needed && status != Key.KNOWN;
  }

  private void ask(CompletionStage<Optional<byte[]>> answer) {
    status = Key.ASKED;
    ActorRef<TaskCommand> self = context.getSelf();
    var scheduler = context.getSystem().scheduler();
    var executor = context.getExecutionContext();
    var _ =
        answer.whenComplete(
            (found, failure) -> {
              if (failure == null) {
                self.tell(new TaskCommand.KeyRead(true, found.orElse(null)));
              } else {
                var _ =
                    scheduler.scheduleOnce(
                        RETRY_AFTER,
                        () -> self.tell(new TaskCommand.KeyRead(false, null)),
                        executor);
              }
            });
  }

  /** Takes the store's answer; returns the events that end an open task whose key is gone. */
  List<TaskEvent> read(TaskState state, TaskCommand.KeyRead answer) {
    status = answer.answered() ? Key.KNOWN : Key.UNKNOWN;
    key = answer.key();
    return answer.answered() && isErased()
        ? TaskDecisions.cancel(state, "the fleet, because its key is gone")
        : List.of();
  }

  boolean isErasable() {
    return header != null;
  }

  boolean isErased() {
    return header != null && cipher().isEmpty();
  }

  private Optional<TaskCipher> cipher() {
    return key == null || header == null ? Optional.empty() : TaskCipher.of(key, header);
  }

  TaskDecisions.Submission submit(TaskState state, TaskCommand.Submit order, FleetView view) {
    boolean absent = state instanceof TaskState.Absent;
    if (!absent && isErased()) {
      return erased(TaskReply.Reason.OTHER_BODY);
    }
    boolean encrypted =
        absent ? order.erasable() : header != null || isStubOfEncrypted(state, order);
    if (!encrypted) {
      return TaskDecisions.submit(state, task, order.body(), order.cause(), view);
    }
    return TaskDecisions.submit(state, submitted(order), view);
  }

  List<TaskEvent> withdraw(TaskState state, TaskCommand.Withdraw order) {
    boolean absent = state instanceof TaskState.Absent;
    if (!(absent ? order.submission().erasable() : isErasable())) {
      return Withdrawal.events(task, state, order);
    }
    return !absent && isErased()
        ? List.of()
        : Withdrawal.events(state, submitted(order.submission()));
  }

  private TaskEvent.Submitted submitted(TaskCommand.Submit order) {
    return TaskCipher.of(Objects.requireNonNull(key), order.body().work())
        .submitted(task, order.body(), order.cause().withTask(task));
  }

  /** A refused submission may have left a key for a task that was then submitted without one. */
  private boolean isStubOfEncrypted(TaskState state, TaskCommand.Submit order) {
    return key != null
        && state instanceof TaskState.Known known
        && !known.order().bodyDigest().equals(BodyDigest.of(order.body()));
  }

  TaskDecisions.Submission retry(
      TaskState.Known state, Cause cause, @Nullable Baseline baseline, FleetView view) {
    return isErased()
        ? erased(TaskReply.Reason.ENDED)
        : TaskDecisions.retry(state, cause, baseline, view);
  }

  private TaskDecisions.Submission erased(TaskReply.Reason reason) {
    return new TaskDecisions.Submission.Refused(
        reason, "task %s was erased; submit its work under a new id".formatted(task));
  }

  /** The events of a runner's report, as they are stored. */
  List<TaskEvent> encrypted(RunnerReport report, List<TaskEvent> events) {
    return header != null
            && (report instanceof RunnerReport.Succeeded || report instanceof RunnerReport.Failed)
        ? events.stream().map(event -> TaskCipher.encrypted(event, cipher())).toList()
        : events;
  }

  /** The input for a runner. */
  byte[] input(byte[] stored) {
    return header == null ? stored : cipher().orElseThrow().input(stored);
  }

  TaskReply.Description decrypted(TaskReply.Description stored) {
    return header == null
        ? stored
        : TaskCipher.decrypted(stored, cipher(), TaskReply.Content.ERASED);
  }
}
