package io.mycelium.node.api.task;

import io.mycelium.actors.event.Envelope;
import io.mycelium.actors.event.TaskOrigin;
import io.mycelium.actors.step.StoredTask;
import io.mycelium.actors.task.TaskActor;
import io.mycelium.actors.task.TaskDescriptions;
import io.mycelium.actors.task.TaskReply;
import io.mycelium.api.TaskId;
import io.mycelium.distribution.Digest;
import io.mycelium.node.api.entity.EntityClient;
import io.mycelium.persistence.JournalReader;
import io.mycelium.persistence.StoredRow;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.apache.pekko.persistence.typed.PersistenceId;

/** Reads tasks from the journal, without starting their entities. Calls block. */
public record StoredTasks(JournalReader journal) {
  /** The task; empty if it is absent or archived. */
  public Optional<StoredTask> find(TaskId task) {
    List<Envelope> events = new ArrayList<>();
    return EntityClient.reading(
        () -> {
          journal.forEach(entityOf(task), 1, row -> events.add(row.envelope()));
          return StoredTask.of(events);
        });
  }

  /** The tasks with these ids; an archived one is empty, and an absent one is left out. */
  public Map<TaskId, Optional<StoredTask>> findAll(Collection<TaskId> tasks) {
    Map<String, TaskId> asked = new LinkedHashMap<>();
    tasks.forEach(task -> asked.put(entityOf(task), task));
    Map<TaskId, Optional<StoredTask>> found = new HashMap<>();
    eventsOf(List.copyOf(asked.keySet()))
        .forEach(
            (entity, events) ->
                StoredTask.of(events)
                    .ifPresent(task -> found.put(asked.remove(entity), Optional.of(task))));
    // INVARIANT: after the events, since a stub may take their place meanwhile.
    if (!asked.isEmpty()) {
      EntityClient.reading(() -> journal.archivedAmong(List.copyOf(asked.keySet())))
          .forEach(entity -> found.put(asked.get(entity), Optional.empty()));
    }
    return found;
  }

  /** The descriptions of those among these tasks that {@link TaskDescriptions#succeeded} has. */
  public Map<TaskId, TaskReply.Description> succeeded(Collection<TaskId> tasks) {
    return tasks.isEmpty()
        ? Map.of()
        : eventsOf(tasks.stream().map(StoredTasks::entityOf).distinct().toList()).values().stream()
            .flatMap(events -> TaskDescriptions.succeeded(events).stream())
            .collect(Collectors.toMap(TaskReply.Description::task, task -> task));
  }

  private Map<String, List<Envelope>> eventsOf(List<String> entities) {
    return EntityClient.reading(() -> journal.eventsOfAll(entities)).stream()
        .map(StoredRow::envelope)
        .collect(Collectors.groupingBy(Envelope::persistenceId));
  }

  public boolean isArchived(TaskId task) {
    return EntityClient.reading(() -> journal.stub(entityOf(task))).isPresent();
  }

  static String entityOf(TaskId task) {
    return PersistenceId.of(TaskActor.KEY.name(), task.value()).id();
  }

  /** The latest task with a key, or else the id of the first. */
  public TaskId latest(Digest key) {
    for (int number = 1; ; number++) {
      TaskId next = TaskOrigin.Step.idOf(key, number + 1);
      if (find(next).isEmpty() && !isArchived(next)) {
        return TaskOrigin.Step.idOf(key, number);
      }
    }
  }
}
