package io.mycelium.actors.job;

import io.mycelium.actors.event.TaskOrigin;
import io.mycelium.api.TaskId;
import java.util.Optional;
import java.util.regex.Pattern;

/** The name of a job, and the ids of its tasks. Items count from 0, and their tasks from 1. */
public record JobName(String value) {
  private static final Pattern VALID = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,99}");

  /** Refuses a malformed name. */
  public JobName {
    if (!VALID.matcher(value).matches()) {
      throw new IllegalArgumentException(
          "job name '%s' is not 1 to 100 letters, digits, '.', '_' and '-', like books-2027"
              .formatted(value));
    }
  }

  /** Whether a job with this plan reserves an id: that of a batch only if it has batches. */
  public static boolean isReserved(TaskOrigin.OfJob id, JobPlan plan) {
    return plan.batch() > 1 || id instanceof TaskOrigin.Item;
  }

  /** The batch of an item; empty if the plan has no batches, or no such item. */
  public static Optional<TaskId> batchOf(TaskOrigin.Item item, JobPlan plan) {
    return plan.batch() > 1 && item.first() < plan.items()
        ? Optional.of(new JobName(item.job()).batch(plan, item.first()))
        : Optional.empty();
  }

  /** The task of the batch to which an item belongs. */
  public TaskId batch(JobPlan plan, int item) {
    int first = plan.firstOfBatch(item);
    return new TaskOrigin.Batch(value, first, Math.min(first + plan.batch(), plan.items()) - 1)
        .task();
  }

  /** The beginning of the ids of its tasks. */
  public String taskPrefix() {
    return TaskOrigin.OfJob.idOf(value) + ".";
  }

  /** The task of an item. */
  public TaskId task(int item) {
    return new TaskOrigin.Item(value, item).task();
  }

  @Override
  public String toString() {
    return value;
  }
}
