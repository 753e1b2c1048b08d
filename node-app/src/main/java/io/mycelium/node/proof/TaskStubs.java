package io.mycelium.node.proof;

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
    for (ExportReader archive : journal.readers()) {
      List<String> ids = archive.persistenceIds(TaskRows.PREFIX, "", JournalReader.MAX_LIMIT);
      while (!ids.isEmpty()) {
        for (String id : ids) {
          progress.run();
          if (!isInStore(journal, id)) {
            long last = TASKS.latest(archive, id).sequenceNr();
            return Optional.of(
                new Fault(
                    new EventName(0, id, last),
                    "the task was archived, and its stub in the store is missing or changed"));
          }
        }
        ids = archive.persistenceIds(TaskRows.PREFIX, ids.getLast(), JournalReader.MAX_LIMIT);
      }
    }
    return Optional.empty();
  }

  private static boolean isInStore(ArchivedJournal journal, String id) {
    try {
      Optional<Stub> stored = journal.stub(id);
      if (stored.isEmpty()) {
        // The run was interrupted, or the task was retried before its turn.
        return !journal.events(id, 1, 1, 1).isEmpty();
      }
      Envelope stub = Envelope.decode(stored.get().bytes());
      ArchivedTask kept = ArchivedTask.CODEC.decode(stub.payload());
      Optional<ExportReader> archive = journal.archiveOf(stored.get());
      if (archive.isEmpty()) {
        return false;
      }
      Audited<TaskState> task = TASKS.latest(archive.get(), id);
      return stub.previous().equals(task.head())
          && task.state() instanceof TaskState.Ended ended
          && kept.bodyDigest().equals(ended.order().bodyDigest())
          && kept.outcome() == ended.outcome();
    } catch (EventFormatException e) {
      return false;
    }
  }
}
