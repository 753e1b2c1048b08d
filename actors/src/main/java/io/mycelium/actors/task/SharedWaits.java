package io.mycelium.actors.task;

import io.mycelium.actors.event.Entities;
import io.mycelium.api.TaskId;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/** Lets all who wait on this node share one request for the end of a task. Thread-safe. */
public final class SharedWaits {
  /** A request is lost when the task's entity moves, and is repeated after this time. */
  static final Duration LIMIT = Duration.ofSeconds(20);

  private final Map<TaskId, CompletableFuture<TaskReply>> open = new ConcurrentHashMap<>();

  /** The reply to {@link TaskCommand.AwaitEnd}; fails after at most {@link #LIMIT}. */
  public CompletableFuture<TaskReply> endOf(TaskId task, Entities entities) {
    CompletableFuture<TaskReply> reply =
        open.compute(
            task,
            (_, known) ->
                known != null && !known.isDone()
                    ? known
                    : entities
                        .<TaskCommand, TaskReply>ask(
                            TaskActor.KEY, task.value(), TaskCommand.AwaitEnd::new, LIMIT)
                        .toCompletableFuture());
    return reply.whenComplete((_, _) -> open.remove(task, reply));
  }
}
