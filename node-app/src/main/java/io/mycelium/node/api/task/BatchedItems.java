package io.mycelium.node.api.task;

import io.mycelium.actors.event.TaskOrigin;
import io.mycelium.actors.job.Batch;
import io.mycelium.actors.job.BatchTasks;
import io.mycelium.actors.job.JobActor;
import io.mycelium.actors.job.JobEvent;
import io.mycelium.actors.job.JobName;
import io.mycelium.actors.job.JobPlan;
import io.mycelium.actors.task.TaskActor;
import io.mycelium.actors.task.TaskCommand;
import io.mycelium.actors.task.TaskReply;
import io.mycelium.api.TaskId;
import io.mycelium.fleet.api.FeedPage;
import io.mycelium.fleet.api.LogQuery;
import io.mycelium.fleet.api.Outcome;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.routes.TasksApi;
import io.mycelium.node.api.entity.EntityClient;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;

/**
 * Finds the items that ran in the batches of 0.4.0 or earlier, and so have no entities, for one
 * request. Blocks.
 */
public final class BatchedItems {
  private final EntityClient asking;
  private final Map<TaskId, Map<Integer, TaskReply.Description>> batches = new HashMap<>();

  public BatchedItems(EntityClient asking) {
    this.asking = asking;
  }

  /** The batch of the item with this id; empty unless it is an item of a job with batches. */
  public Optional<TaskId> batchOf(TaskId id) {
    return TaskOrigin.claimedBy(id.value(), TaskOrigin.Item.class)
        .flatMap(item -> planOf(item).flatMap(plan -> JobName.batchOf(item, plan)));
  }

  private static int indexOf(TaskId item) {
    return TaskOrigin.claimedBy(item.value(), TaskOrigin.Item.class).orElseThrow().first();
  }

  /** The plan of the job that a task's id names, if that job exists. */
  Optional<JobPlan> planOf(TaskOrigin.OfJob id) {
    return asking
        .names(JobActor.KEY)
        .first(id.job())
        .map(first -> ((JobEvent.Submitted) JobActor.EVENTS.decode(first.payload())).plan());
  }

  /** An item without a task of its own, as its batch has it. */
  public Optional<TaskReply.Description> describe(TaskId id) {
    return batchOf(id)
        .flatMap(this::ask)
        .flatMap(
            batch ->
                BatchTasks.gone(batch, id)
                    .or(() -> Optional.ofNullable(BatchTasks.items(batch).get(indexOf(id)))));
  }

  /** An item if it has succeeded in its batch. Each batch is asked once. */
  public synchronized Optional<TaskReply.Description> succeeded(
      JobName job, JobPlan plan, int item) {
    if (plan.batch() == 1) {
      return Optional.empty();
    }
    return Optional.ofNullable(
            batches
                .computeIfAbsent(
                    job.batch(plan, item), id -> ask(id).map(BatchTasks::items).orElse(Map.of()))
                .get(item))
        .filter(task -> task.phase() == TaskReply.Phase.SUCCEEDED);
  }

  private Optional<TaskReply.Description> ask(TaskId batch) {
    return asking.untilAnswered(TaskActor.KEY, batch.value(), TaskCommand.Describe::new)
            instanceof TaskReply.Description known
        ? Optional.of(known)
        : Optional.empty();
  }

  /** The refusal of a request that needs a task of its own; empty for any other unknown id. */
  public Optional<Outcome> refusal(TaskId id) {
    return batchOf(id)
        .map(
            batch ->
                new Outcome.Refused(
                    Outcome.Reason.CONFLICT,
                    "%s is an item of the batch %s, and has no task of its own; use 'mycelium job cancel' or 'job retry'"
                        .formatted(id, batch)));
  }

  /** A page of an item's log, from the pages of its batch. */
  public static FeedPage log(TaskId id, LogQuery query, Function<LogQuery, FeedPage> batch) {
    String prefix = Batch.logPrefix(indexOf(id) + 1);
    long tail = query.after() > 0 ? -1 : Objects.requireNonNullElse(query.tail(), -1L);
    Deque<Resource> lines = new ArrayDeque<>();
    for (long after = query.after(); ; ) {
      FeedPage page = batch.apply(new LogQuery(query.attempt(), after, null, query.since()));
      for (Resource each : page.items()) {
        TasksApi.LogLineFacts line = each.as(TasksApi.LogLineFacts.class);
        if (each.facts().containsKey("notice")) {
          lines.add(each);
        } else if (line.line().startsWith(prefix)) {
          lines.add(
              Resource.of(
                  each.name(),
                  new TasksApi.LogLineFacts(
                      line.attempt(),
                      line.line().substring(prefix.length()),
                      id.value(),
                      line.node(),
                      line.time(),
                      null)));
        }
        if (tail >= 0 && lines.size() > tail) {
          lines.removeFirst();
        }
      }
      if (!page.more() || (tail < 0 && !lines.isEmpty())) {
        return new FeedPage(List.copyOf(lines), page.next(), page.ended(), page.more());
      }
      after = page.next();
    }
  }
}
