package io.mycelium.audit.proof;

import io.mycelium.actors.event.Envelope;
import io.mycelium.actors.task.TaskActor;
import io.mycelium.persistence.JournalReader;
import io.mycelium.persistence.StoredRow;
import io.mycelium.runtime.event.Openness;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/** Classifies and scans the events of tasks, for exports and archives. */
final class TaskRows {
  static final String PREFIX = TaskActor.KEY.name() + "|";

  private TaskRows() {}

  static boolean isTask(StoredRow row) {
    return row.persistenceId().startsWith(PREFIX);
  }

  /** Whether this event of a task is an outcome. */
  static boolean ends(Envelope event) {
    return TaskActor.EVENTS.openness(event.payload()) == Openness.CLOSED;
  }

  /** Whether this event of a task opens it again after an outcome. */
  static boolean reopens(Envelope event) {
    return event.sequenceNr() > 1 && TaskActor.EVENTS.openness(event.payload()) == Openness.OPENED;
  }

  /** Visits the events of all tasks in the order of the feed. */
  static void scan(JournalReader journal, LongConsumer progress, Consumer<Envelope> visitor) {
    long after = 0;
    long read = 0;
    List<StoredRow> page;
    do {
      page = journal.eventsAfter(after, PREFIX, FeedCursor.PAGE);
      for (StoredRow row : page) {
        visitor.accept(row.envelope());
        after = row.ordering();
      }
      read += page.size();
      progress.accept(read);
    } while (page.size() == FeedCursor.PAGE);
  }
}
