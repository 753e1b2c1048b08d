package io.mycelium.actors.task;

import io.mycelium.actors.task.body.Scheduling;
import io.mycelium.api.TaskId;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Asks the predecessors of one task for their outcomes. */
final class PredecessorClient {
  private final TaskPorts ports;
  private final Runnable wake;
  private final Map<TaskId, CompletableFuture<TaskReply>> asked = new HashMap<>();

  private @Nullable CompletableFuture<Optional<AwaitedJobs.End>> job;

  /** {@code wake} is called on any thread when {@link #poll} has something to do. */
  PredecessorClient(TaskPorts ports, Runnable wake) {
    this.ports = ports;
    this.wake = wake;
  }

  /** The event of one predecessor that has ended; without one, all have been asked. */
  Optional<TaskEvent> poll(TaskState.Waiting waiting) {
    Scheduling options = waiting.order().options();
    for (TaskId predecessor : waiting.order().awaited()) {
      if (!options.after().contains(predecessor)) {
        return pollJob(waiting, predecessor, Objects.requireNonNull(options.afterJob()));
      }
      CompletableFuture<TaskReply> reply = asked.get(predecessor);
      if (reply != null && !reply.isDone()) {
        continue;
      }
      asked.remove(predecessor);
      Optional<TaskEvent> event =
          reply == null || reply.isCompletedExceptionally()
              ? Optional.empty()
              : PredecessorDecisions.heard(waiting, predecessor, reply.join());
      if (event.isPresent()) {
        return event;
      }
      ask(predecessor);
    }
    return Optional.empty();
  }

  private Optional<TaskEvent> pollJob(TaskState.Waiting waiting, TaskId predecessor, String name) {
    CompletableFuture<Optional<AwaitedJobs.End>> before = job;
    if (before != null && !before.isDone()) {
      return Optional.empty();
    }
    job = null;
    if (before != null && before.join().isPresent()) {
      return PredecessorDecisions.heard(waiting, predecessor, before.join().orElseThrow());
    }
    job = ports.jobs().endOf(name);
    var _ = job.thenRun(wake);
    return Optional.empty();
  }

  /** Drops all replies: a predecessor may be retried before this task is. */
  void forget() {
    asked.clear();
    job = null;
  }

  private void ask(TaskId predecessor) {
    CompletableFuture<TaskReply> reply =
        ports.queue().sharedWaits().endOf(predecessor, ports.entities());
    asked.put(predecessor, reply);
    var _ =
        reply.whenComplete(
            (answer, _) -> {
              // A task with too many callers answers early, and must not be asked again at once.
              if (!(answer instanceof TaskReply.Description task) || task.hasEnded()) {
                wake.run();
              }
            });
  }
}
