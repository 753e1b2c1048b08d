package io.mycelium.audit.erasure;

import io.mycelium.actors.event.Cause;
import io.mycelium.actors.task.TaskActor;
import io.mycelium.actors.task.TaskEvent;
import io.mycelium.api.TaskId;
import io.mycelium.persistence.MemoryJournal;
import io.mycelium.persistence.StoredRow;
import java.time.Instant;
import java.util.List;

/** A journal in memory with the events of tasks. */
final class TaskJournal extends MemoryJournal {
  static final Cause CAUSE = Cause.of("ada", "submit");

  /** Small pages of the feed make a reader continue. */
  private static final int MAX_PAGE = 2;

  void write(TaskId task, TaskEvent... events) {
    for (TaskEvent event : events) {
      append(
          TaskActor.KEY.name() + "|" + task,
          Instant.ofEpochMilli(1),
          CAUSE,
          TaskActor.EVENTS.encode(event));
    }
  }

  @Override
  public List<StoredRow> eventsAfter(long ordering, String idPrefix, int limit) {
    return super.eventsAfter(ordering, idPrefix, Math.min(limit, MAX_PAGE));
  }

  @Override
  public List<String> persistenceIds(String prefix, String after, int limit) {
    throw new UnsupportedOperationException("an erasure lists no entities");
  }

  @Override
  public List<String> openIds(String prefix, String after, int limit) {
    throw new UnsupportedOperationException("an erasure lists no entities");
  }
}
