package io.mycelium.actors.job;

import io.mycelium.actors.task.body.ItemId;
import io.mycelium.api.TaskId;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The name of a job, and the ids of its tasks. Items count from 0, and their tasks from 1. */
public record JobName(String value) {
  private static final String NAME = "[A-Za-z0-9][A-Za-z0-9._-]{0,99}";
  private static final Pattern VALID = Pattern.compile(NAME);
  private static final Pattern TASK =
      Pattern.compile("job\\.(" + NAME + ")\\.[1-9][0-9]{0,6}(-[1-9][0-9]{0,6})?");

  /** Refuses a malformed name. */
  public JobName {
    if (!VALID.matcher(value).matches()) {
      throw new IllegalArgumentException(
          "job name '%s' is not 1 to 100 letters, digits, '.', '_' and '-', like books-2027"
              .formatted(value));
    }
  }

  /** The job that a task's id names, if it has the form of a job's task. */
  public static Optional<JobName> ofTask(TaskId task) {
    Matcher id = TASK.matcher(task.value());
    return id.matches() ? Optional.of(new JobName(id.group(1))) : Optional.empty();
  }

  /** Whether a text has the form of an item's id. */
  public static boolean isItem(String text) {
    Matcher id = TASK.matcher(text);
    return id.matches() && id.group(2) == null;
  }

  /** The item of a task for which {@link #ofTask} names a job; of a batch, the first item. */
  public static int itemOf(TaskId task) {
    String id = task.value();
    return Integer.parseInt(
            id, id.lastIndexOf('.') + 1, isBatch(task) ? id.lastIndexOf('-') : id.length(), 10)
        - 1;
  }

  /** Whether such a task is a batch. */
  public static boolean isBatch(TaskId task) {
    return task.value().lastIndexOf('-') > task.value().lastIndexOf('.');
  }

  /**
   * Whether a job with this plan reserves such a task's id: that of a batch only if it has batches.
   */
  public static boolean isReserved(TaskId task, JobPlan plan) {
    return plan.batch() > 1 || !isBatch(task);
  }

  /** The batch of the item with this id; empty if the plan has no batches, or no such item. */
  public static Optional<TaskId> batchOf(TaskId id, JobPlan plan) {
    return ofTask(id)
        .filter(_ -> plan.batch() > 1 && !isBatch(id) && itemOf(id) < plan.items())
        .map(job -> job.batch(plan, itemOf(id)));
  }

  /** The task of the batch to which an item belongs. */
  public TaskId batch(JobPlan plan, int item) {
    int first = plan.firstOfBatch(item);
    return new TaskId(task(first) + "-" + Math.min(first + plan.batch(), plan.items()));
  }

  /** The beginning of the ids of its tasks. */
  public String taskPrefix() {
    return ItemId.ITEM_PREFIX + value + ".";
  }

  /** The task of an item. */
  public TaskId task(int item) {
    return new TaskId(taskPrefix() + (item + 1));
  }

  @Override
  public String toString() {
    return value;
  }
}
