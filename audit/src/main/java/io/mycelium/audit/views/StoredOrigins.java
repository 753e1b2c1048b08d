package io.mycelium.audit.views;

import io.mycelium.actors.event.TaskOrigin;
import io.mycelium.api.TaskId;
import io.mycelium.persistence.JournalReader;

/** Reads the origins of tasks from their first events. */
public final class StoredOrigins {
  private StoredOrigins() {}

  /** The origin of a task; direct if the journal lacks it. Blocks if its id suggests an owner. */
  public static TaskOrigin of(JournalReader journal, TaskId task) {
    TaskOrigin direct = new TaskOrigin.Direct(task);
    return TaskOrigin.claimedBy(task).equals(direct)
        ? direct
        : journal.envelopes(TaskLine.ID_PREFIX + task, 1, 1, 1).stream()
            .findFirst()
            .map(first -> TaskOrigin.of(task, first.cause()))
            .orElse(direct);
  }
}
