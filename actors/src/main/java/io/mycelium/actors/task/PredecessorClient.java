package io.mycelium.actors.task;

import io.mycelium.api.TaskId;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Asks the predecessors of one task for their outcomes. */
final class PredecessorClient {
  private final TaskPorts ports;
  private final Runnable wake;
  private final Map<TaskId, CompletableFuture<TaskReply>> asked = new HashMap<>();

  /** {@code wake} is called on any thread when {@link #poll} has something to do. */
  PredecessorClient(TaskPorts ports, Runnable wake) {
    this.ports = ports;
    this.wake = wake;
  }

  /** The event of one predecessor that has ended; without one, all have been asked. */
  Optional<TaskEvent> poll(TaskState.Waiting waiting) {
    for (TaskId predecessor : waiting.order().awaited()) {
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

  /** Drops all replies: a predecessor may be retried before this task is. */
  void forget() {
    asked.clear();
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
