package io.mycelium.audit.proof;

import io.mycelium.actors.event.Audited;
import io.mycelium.actors.event.Cause;
import io.mycelium.actors.event.Envelope;
import io.mycelium.actors.event.EventFormatException;
import io.mycelium.actors.event.HybridTime;
import io.mycelium.actors.task.ArchivedTask;
import io.mycelium.actors.task.TaskActor;
import io.mycelium.actors.task.TaskEvent;
import io.mycelium.actors.task.TaskState;
import io.mycelium.persistence.JournalReader;
import io.mycelium.persistence.Stub;
import io.mycelium.persistence.audit.Replay;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** The stub of an archived task: an envelope that continues its chain, outside of the feed. */
final class TaskStubs {
  private static final int PAGE = 500;
  private static final Replay<TaskEvent, TaskState> TASKS =
      new Replay<>(TaskActor.EVENTS, new TaskState.Absent(), TaskState::after);

  private TaskStubs() {}

  /** The stub of a task in an archive; empty if it has not ended there. */
  static Optional<Stub> of(
      JournalReader archive, String id, String file, Cause cause, Instant now) {
    Audited<TaskState> task = TASKS.latest(archive, id);
    if (!(task.state() instanceof TaskState.Ended ended)) {
      return Optional.empty();
    }
    Envelope stub =
        task.seal(
            ArchivedTask.CODEC.encode(ArchivedTask.of(ended, file)),
            HybridTime.next(now, task.time()),
            task.writer(),
            cause);
    return Optional.of(new Stub(id, task.sequenceNr(), stub.encoded()));
  }

  /** Compares the store with verified archives, because no checkpoint covers a stub. */
  static Optional<Fault> firstWrong(ArchivedJournal journal, Runnable progress) {
    return firstMissing(journal, progress).or(() -> firstForged(journal, progress));
  }

  private static Optional<Fault> firstForged(ArchivedJournal journal, Runnable progress) {
    List<Stub> stubs = journal.stubs("", "", PAGE);
    while (!stubs.isEmpty()) {
      for (Stub stub : stubs) {
        progress.run();
        if (!isGenuine(journal, stub)) {
          return Optional.of(
              new Fault(
                  new EventName(0, stub.persistenceId(), stub.sequenceNr()),
                  "its stub in the store does not match any archived task"));
        }
      }
      stubs = journal.stubs("", stubs.getLast().persistenceId(), PAGE);
    }
    return Optional.empty();
  }

  private static Optional<Fault> firstMissing(ArchivedJournal journal, Runnable progress) {
    for (ExportReader archive : journal.readers()) {
      List<String> ids = archive.persistenceIds(TaskRows.PREFIX, "", PAGE);
      while (!ids.isEmpty()) {
        for (String id : ids) {
          progress.run();
          // The task's events are still in the store if the run was interrupted, or the task was
          // retried.
          if (journal.stub(id).isEmpty() && journal.events(id, 1, 1, 1).isEmpty()) {
            long last = TASKS.latest(archive, id).sequenceNr();
            return Optional.of(
                new Fault(
                    new EventName(0, id, last),
                    "the task was archived, and its stub in the store is missing"));
          }
        }
        ids = archive.persistenceIds(TaskRows.PREFIX, ids.getLast(), PAGE);
      }
    }
    return Optional.empty();
  }

  private static boolean isGenuine(ArchivedJournal journal, Stub stored) {
    try {
      Envelope stub = Envelope.decode(stored.bytes());
      ArchivedTask kept = ArchivedTask.CODEC.decode(stub.payload());
      Optional<ExportReader> archive = journal.archiveOf(stored);
      if (archive.isEmpty() || !stored.persistenceId().startsWith(TaskRows.PREFIX)) {
        return false;
      }
      Audited<TaskState> task = TASKS.latest(archive.get(), stored.persistenceId());
      // Both are encoded anew, so that a stub of an older version compares equal.
      return stub.previous().equals(task.head())
          && stored.sequenceNr() == task.sequenceNr()
          && task.state() instanceof TaskState.Ended ended
          && ArchivedTask.CODEC
              .encode(kept)
              .equals(ArchivedTask.CODEC.encode(ArchivedTask.of(ended, kept.file())));
    } catch (EventFormatException e) {
      return false;
    }
  }
}
