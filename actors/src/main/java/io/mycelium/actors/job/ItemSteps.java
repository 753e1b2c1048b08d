package io.mycelium.actors.job;

import io.mycelium.actors.event.TaskOrigin;
import io.mycelium.api.TaskId;
import io.mycelium.distribution.Digest;

/**
 * The tasks with which the items of a job that reuses work have ended. {@link JobState} leaves them
 * out, since it must fit into a message. Not thread-safe.
 */
public final class ItemSteps {
  private final JobName name;
  private final int[] numbers;

  /** Before the first event of a job with this plan. */
  public ItemSteps(JobName name, JobPlan plan) {
    this.name = name;
    this.numbers = new int[plan.items()];
  }

  /** Takes the job's next event. */
  public void add(JobEvent event) {
    if (event instanceof JobEvent.ItemsEnded ended) {
      ended.succeeded().forEach(item -> numbers[item] = 1);
      ended.failed().forEach(failure -> numbers[failure.item()] = 1);
      if (ended.steps() != null) {
        ended.steps().forEach(step -> numbers[step.item()] = step.number());
      }
    }
  }

  /** The task of an item with this key that has ended; the item's own id if it had none. */
  public TaskId task(int item, Digest key) {
    return numbers[item] == 0 ? name.task(item) : TaskOrigin.Step.idOf(key, numbers[item]);
  }
}
