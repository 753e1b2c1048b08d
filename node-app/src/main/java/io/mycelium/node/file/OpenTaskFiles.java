package io.mycelium.node.file;

import io.mycelium.actors.event.Envelope;
import io.mycelium.actors.instance.ListedFiles;
import io.mycelium.actors.instance.TaskFile;
import io.mycelium.actors.task.TaskActor;
import io.mycelium.actors.task.TaskEvent;
import io.mycelium.actors.task.TaskState;
import io.mycelium.actors.task.body.Work;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.file.FileStoreException;
import io.mycelium.distribution.file.StoredFile;
import io.mycelium.persistence.JournalReader;
import io.mycelium.persistence.JournalUnavailableException;
import io.mycelium.persistence.audit.Replay;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;

/** Reads from the journal which files the open tasks need; empty while that can't be told. */
record OpenTaskFiles(JournalReader journal, Function<StoredFile, byte[]> lists)
    implements Supplier<Optional<Set<Digest>>> {
  private static final String PREFIX = TaskActor.KEY.name() + "|";
  private static final int PAGE = 500;
  private static final Replay<TaskEvent, TaskState> TASKS =
      new Replay<>(TaskActor.EVENTS, new TaskState.Absent(), TaskState::after);

  @Override
  public Optional<Set<Digest>> get() {
    Set<Digest> digests = new HashSet<>();
    try {
      List<String> page = journal.openIds(PREFIX, PREFIX, PAGE);
      while (!page.isEmpty()) {
        page.forEach(
            task ->
                ListedFiles.reachable(inputs(task), lists)
                    .forEach(file -> digests.add(file.digest())));
        page = journal.openIds(PREFIX, page.getLast(), PAGE);
      }
      return Optional.of(digests);
    } catch (JournalUnavailableException | FileStoreException e) {
      return Optional.empty();
    }
  }

  private List<TaskFile> inputs(String task) {
    List<Envelope> first = journal.envelopes(task, 1, 1, 1);
    if (first.isEmpty()
        || !(TaskActor.EVENTS.decode(first.getFirst().payload())
            instanceof TaskEvent.Submitted submitted)) {
      return List.of();
    }
    Work work = submitted.body().work();
    // Predecessors add their files by later events.
    return !work.options().predecessors().isEmpty()
            && TASKS.latest(journal, task).state() instanceof TaskState.Known known
        ? known.order().body().work().files()
        : work.files();
  }
}
