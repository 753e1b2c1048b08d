package io.mycelium.actors.task;

import io.mycelium.api.TaskId;
import java.util.function.Consumer;

/** Follows the tasks whose entities live on this node. Called by the entities; must not block. */
public interface TaskObserver {
  /** Observes nothing. */
  TaskObserver NONE = new TaskObserver() {};

  /** The entity has recovered this state. */
  default void recovered(TaskId task, TaskState state) {}

  /** A write begins. The result gets the new state once that is stored. */
  default Consumer<TaskState> writing(TaskId task) {
    return _ -> {};
  }

  /** The entity has stopped, or waits for its restart. */
  default void left(TaskId task) {}
}
