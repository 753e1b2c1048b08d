package io.mycelium.actors.task;

import io.mycelium.actors.task.body.NetworkTask;
import io.mycelium.actors.task.body.Work;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The rules of {@code on-cut-off}: a process of its own, and a wait after a loss. */
final class CutOffDecisions {
  static final Duration MIN_CONTINUATION = Duration.ofSeconds(1);
  static final Duration MAX_CONTINUATION = Duration.ofDays(30);

  /** The time that a warden gets to end the processes of an attempt. */
  static final Duration MARGIN = Duration.ofSeconds(2);

  private CutOffDecisions() {}

  /** How long an attempt continues when its node is cut off; zero if it stops. */
  static Duration continuation(NetworkTask body) {
    return body.work().onCutOff() instanceof Work.OnCutOff.Continue(Duration ttl)
        ? ttl
        : Duration.ZERO;
  }

  /** Why the task's {@code on-cut-off} is refused; empty if it is not. */
  static Optional<String> refusal(NetworkTask body) {
    return body.work().onCutOff() instanceof Work.OnCutOff.Continue(Duration ttl)
            && (ttl.compareTo(MIN_CONTINUATION) < 0 || ttl.compareTo(MAX_CONTINUATION) > 0)
        ? Optional.of(
            "on-cut-off is %s; give a time from %d s to %d days, or 'stop'"
                .formatted(ttl, MIN_CONTINUATION.toSeconds(), MAX_CONTINUATION.toDays()))
        : Optional.empty();
  }

  /** Why the attempt must not run in the node's JVM; empty if it may. */
  static String whyInProcess(TaskState.Attempting current) {
    String suspicion = current.losses().suspicion();
    return suspicion.isEmpty() && continuation(current.order().body()).isPositive()
        ? "task %s continues when its node is cut off".formatted(current.order().task())
        : suspicion;
  }

  /** The events of an attempt that was lost with its node, and the wait if it may still run. */
  static List<TaskEvent> andHeld(TaskState before, List<TaskEvent> lost) {
    if (before instanceof TaskState.Running running
        && continuation(running.order().body()).isPositive()
        && TaskDecisions.fold(before, lost) instanceof TaskState.Waiting) {
      return Stream.concat(lost.stream(), Stream.of(new TaskEvent.Held(running.attempt())))
          .toList();
    }
    return lost;
  }

  /** Lets a retry wait instead of placing it, because the last attempt may still run. */
  static TaskDecisions.Submission held(TaskDecisions.Submission retry) {
    return retry instanceof TaskDecisions.Submission.New(List<TaskEvent> events)
            && events.getFirst() instanceof TaskEvent.Retried retried
        ? new TaskDecisions.Submission.New(List.of(retried, new TaskEvent.Held(retried.attempt())))
        : retry;
  }

  /** A clause for the cancellation of a task whose lost attempt may continue; otherwise empty. */
  static String stillRunning(NetworkTask body, boolean isCutOff) {
    return isCutOff && continuation(body).isPositive()
        ? "; its attempt may still run on the lost node, until the time of on-cut-off is over"
        : "";
  }

  /** How long the task must wait before its next attempt; zero if the last one has ended. */
  static Duration hold(TaskState.Waiting waiting) {
    return waiting.losses().held() ? hold(waiting.order().body()) : Duration.ZERO;
  }

  /** How long an attempt may run after the loss of its node. */
  static Duration hold(NetworkTask body) {
    Duration time = continuation(body);
    return time.isZero() ? time : time.plus(MARGIN);
  }
}
