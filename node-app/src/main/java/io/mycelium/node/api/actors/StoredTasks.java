package io.mycelium.node.api.actors;

import io.mycelium.actors.event.Envelope;
import io.mycelium.actors.job.JobName;
import io.mycelium.actors.job.JobState;
import io.mycelium.actors.step.StoredTask;
import io.mycelium.actors.task.StepId;
import io.mycelium.actors.task.TaskActor;
import io.mycelium.api.TaskId;
import io.mycelium.distribution.Digest;
import io.mycelium.persistence.JournalReader;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.persistence.typed.PersistenceId;

/** Reads tasks from the journal, without starting their entities. Calls block. */
record StoredTasks(JournalReader journal) {
  /** The task; empty if it is absent or archived. */
  Optional<StoredTask> find(TaskId task) {
    List<Envelope> events = new ArrayList<>();
    return EntityClient.reading(
        () -> {
          journal.forEach(entityOf(task), 1, row -> events.add(row.envelope()));
          return StoredTask.of(events);
        });
  }

  boolean isArchived(TaskId task) {
    return EntityClient.reading(() -> journal.stub(entityOf(task))).isPresent();
  }

  private static String entityOf(TaskId task) {
    return PersistenceId.of(TaskActor.KEY.name(), task.value()).id();
  }

  /**
   * The task of an item of a job. If the job reuses work, that is the latest task with the item's
   * key, and for an item that has succeeded the latest that has.
   */
  TaskId ofItem(JobName name, JobState job, int item, PlainItems reader) {
    if (job.plan().recipe() == null || reader.isErased(item)) {
      return name.task(item);
    }
    Digest key = job.plan().keyOf(reader.task(item));
    boolean hasSucceeded = job.statusOf(item) == JobState.Status.SUCCEEDED;
    TaskId latest = StepId.of(key, 1);
    for (int number = 1; ; number++) {
      TaskId id = StepId.of(key, number);
      Optional<StoredTask> task = find(id);
      if (task.isEmpty() && !isArchived(id)) {
        return latest;
      }
      latest = !hasSucceeded || task.map(StoredTask::hasSucceeded).orElse(true) ? id : latest;
    }
  }
}
