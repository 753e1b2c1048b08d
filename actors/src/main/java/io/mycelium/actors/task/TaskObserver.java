package io.mycelium.actors.task;

import io.mycelium.api.TaskId;
import java.util.function.Consumer;
import java.util.function.Supplier;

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

  /**
   * An open task has a new state, or has looked at its state again, as it does every few seconds.
   *
   * @param activity may be read only during this call; that costs a placement if the task waits
   */
  default void checked(TaskId task, TaskState.Open state, Supplier<TaskActivity> activity) {}

  /** The entity has stopped, or waits for its restart. */
  default void left(TaskId task) {}

  /** An observer that tells this one, and then the other. */
  default TaskObserver and(TaskObserver other) {
    TaskObserver first = this;
    return new TaskObserver() {
      @Override
      public void recovered(TaskId task, TaskState state) {
        first.recovered(task, state);
        other.recovered(task, state);
      }

      @Override
      public Consumer<TaskState> writing(TaskId task) {
        return first.writing(task).andThen(other.writing(task));
      }

      @Override
      public void checked(TaskId task, TaskState.Open state, Supplier<TaskActivity> activity) {
        first.checked(task, state, activity);
        other.checked(task, state, activity);
      }

      @Override
      public void left(TaskId task) {
        first.left(task);
        other.left(task);
      }
    };
  }
}
