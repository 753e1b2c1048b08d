package io.mycelium.node.api.task;

import io.mycelium.actors.placement.Placement;
import io.mycelium.actors.task.TaskActor;
import io.mycelium.actors.task.TaskCommand;
import io.mycelium.actors.task.TaskReply;
import io.mycelium.node.api.entity.EntityClient;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** Asks the open tasks of a step or a job whether any has a node. Calls block. */
public record WaitingTasks(EntityClient asking) {
  /** The tasks have the same needs and are placed in order, so the oldest stand for all. */
  private static final int MAX_ASKED = 16;

  private static final int MAX_REASONS = 3;

  /** Why the oldest task waits, if all do. A task that does not answer counts as running. */
  public Optional<String> whyNoneRuns(Stream<String> oldestFirst) {
    Optional<String> reason = Optional.empty();
    for (Iterator<String> ids = oldestFirst.distinct().limit(MAX_ASKED).iterator();
        ids.hasNext(); ) {
      Optional<TaskReply> reply =
          EntityClient.answer(asking.once(TaskActor.KEY, ids.next(), TaskCommand.Describe::new));
      if (!(reply.orElse(null) instanceof TaskReply.Description task)
          || task.phase() != TaskReply.Phase.SUBMITTED) {
        return Optional.empty();
      }
      reason = reason.or(() -> Optional.of(reasonOf(task)));
    }
    return reason;
  }

  /** The reasons of the tasks that wait for a node, by their ids. */
  public Map<String, String> reasons(Stream<String> ids) {
    Map<String, CompletableFuture<TaskReply>> asked = new HashMap<>();
    ids.distinct()
        .forEach(id -> asked.put(id, asking.once(TaskActor.KEY, id, TaskCommand.Describe::new)));
    Map<String, String> reasons = new HashMap<>();
    asked.forEach(
        (id, reply) -> {
          if (EntityClient.answer(reply).orElse(null) instanceof TaskReply.Description task
              && task.phase() == TaskReply.Phase.SUBMITTED) {
            reasons.put(id, reasonOf(task));
          }
        });
    return reasons;
  }

  /** A task's own reason has that of the nodes only if they all give the same. */
  private static String reasonOf(TaskReply.Description task) {
    List<String> ofNodes =
        task.nodes().stream().map(Placement.NotHere::reason).distinct().limit(MAX_REASONS).toList();
    return "task %s: %s%s"
        .formatted(
            task.task(),
            task.detail(),
            ofNodes.size() > 1 ? " (%s)".formatted(String.join("; ", ofNodes)) : "");
  }
}
