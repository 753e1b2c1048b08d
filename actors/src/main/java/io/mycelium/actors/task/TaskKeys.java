package io.mycelium.actors.task;

import io.mycelium.api.TaskId;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** The keys of erasable tasks, which are kept outside of the event log. */
public interface TaskKeys {
  /** For a fleet that has no erasable task. */
  TaskKeys NONE =
      new TaskKeys() {
        @Override
        public CompletionStage<Optional<byte[]>> find(TaskId task, boolean orCreate) {
          return CompletableFuture.completedStage(Optional.empty());
        }

        @Override
        public CompletionStage<?> destroy(TaskId task) {
          return CompletableFuture.completedStage(task);
        }
      };

  /** The key of a task. A new one is durable before it is returned. */
  CompletionStage<Optional<byte[]>> find(TaskId task, boolean orCreate);

  /** Deletes the key of a task, if it has one. */
  CompletionStage<?> destroy(TaskId task);
}
