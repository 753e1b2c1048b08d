package io.mycelium.actors.task;

import io.mycelium.actors.event.Cause;
import io.mycelium.actors.event.EventCodec;
import io.mycelium.actors.event.Payload;
import io.mycelium.actors.task.body.NetworkTask;
import io.mycelium.actors.task.body.Work;
import io.mycelium.api.TaskId;
import io.mycelium.distribution.Digest;
import io.mycelium.runtime.FailureCode;
import io.mycelium.runtime.event.EventType;
import java.util.List;
import java.util.Optional;

/**
 * The payload of the stub that an archived task leaves in the store: enough to answer a repeated
 * submission as before.
 *
 * @param body the body without its input, files and scheduling options
 * @param bodyDigest the digest of the whole body
 * @param file the name of the archive with its events
 */
@EventType(name = ArchivedTask.TYPE, version = 2)
public record ArchivedTask(
    TaskId task,
    NetworkTask body,
    Digest bodyDigest,
    Cause cause,
    long attempt,
    TaskState.Outcome outcome,
    String file) {
  static final String TYPE = "task.archived";

  /** The codec of the stub. */
  public static final EventCodec<ArchivedTask> CODEC =
      EventCodec.of(ArchivedTask.class).withUpcast(TYPE, 1, Work.Requirements::withEmptyLists);

  /** The stub of a task that has ended. */
  public static ArchivedTask of(TaskState.Ended ended, String file) {
    TaskState.Order order = ended.order();
    return new ArchivedTask(
        order.task(),
        withoutInput(order.body()),
        order.bodyDigest(),
        order.cause(),
        ended.attempt(),
        ended.outcome(),
        file);
  }

  private static NetworkTask withoutInput(NetworkTask body) {
    Work full = body.work();
    Work work =
        new Work(
            full.operation(), new byte[0], full.requirements(), full.onCutOff(), full.timeLimit());
    return body.with(work);
  }

  /** The state that a task's entity recovers, if this payload is that of a stub. */
  static Optional<TaskState> stateOf(Payload payload) {
    return payload.type().equals(TYPE)
        ? Optional.of(CODEC.decode(payload).state())
        : Optional.empty();
  }

  private TaskState state() {
    return new TaskState.Ended(
        new TaskState.Order(task, body, bodyDigest, cause),
        attempt,
        outcome,
        "archived in %s; 'mycelium audit at now tasks %s' shows it whole".formatted(file, task),
        null,
        "",
        List.of(),
        null,
        FailureCode.ARCHIVED.text());
  }

  /** The answer to a retry, which would need the input. */
  static TaskReply notRetried(TaskId task) {
    return new TaskReply.Refused(
        task,
        TaskReply.Reason.ENDED,
        "task %s is archived and can't be retried; submit it under a new id".formatted(task));
  }
}
