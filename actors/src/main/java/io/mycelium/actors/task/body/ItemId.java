package io.mycelium.actors.task.body;

import io.mycelium.api.TaskId;

/** Recognizes the items of jobs and the steps of runs by their ids. */
public final class ItemId {
  /** The beginning of the ids of the items of jobs. */
  public static final String ITEM_PREFIX = "job.";

  private ItemId() {}

  public static boolean isItem(TaskId task) {
    return task.value().startsWith(ITEM_PREFIX) || StepId.isOne(task);
  }
}
