package io.mycelium.node.reference;

import io.mycelium.actors.event.TaskOrigin;
import io.mycelium.actors.job.JobActor;
import io.mycelium.actors.step.StoredTask;
import io.mycelium.actors.task.TaskActor;
import io.mycelium.actors.task.TaskState;
import io.mycelium.api.NodeId;
import io.mycelium.api.TaskId;
import io.mycelium.audit.retention.Retained;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.file.FileReference;
import io.mycelium.distribution.file.FileReference.Reason;
import io.mycelium.distribution.file.FileReferences;
import io.mycelium.node.api.entity.EntityNames;
import io.mycelium.node.api.task.StoredTasks;
import io.mycelium.persistence.JournalReader;
import io.mycelium.persistence.StoredRow;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Finds all references to some files, also those of ended work.
 *
 * @param journal the log with its archives, as the index has it
 */
public record ReferenceSearch(
    ReferenceReader reader, JournalReader journal, FileIndex index, Predicate<TaskId> hasKey) {

  /**
   * The references to these files. Blocks, and fails if they can't be read.
   *
   * @param progress gets the number of the events that were read so far
   */
  public FileReferences find(Set<Digest> files, LongConsumer progress) {
    if (files.isEmpty()) {
      return FileReferences.of(journal.lastIndex(), Stream.empty());
    }
    // Open work comes first: whatever it has started by now is in the index afterwards.
    FileReferences open = reader.requireOpenWork();
    Map<Digest, FileReference> found = new HashMap<>();
    files.forEach(file -> open.to(file).ifPresent(reference -> found.put(file, reference)));
    Map<String, Set<Digest>> jobs = new LinkedHashMap<>();
    Map<Long, String> users = new HashMap<>();
    AtomicLong read = new AtomicLong();
    index.search(
        files,
        (named, event) -> {
          String user =
              found.keySet().containsAll(named) ? "" : users.computeIfAbsent(event, this::userAt);
          String name = Retained.nameOf(user);
          if (Retained.is(JobActor.KEY, user)) {
            jobs.computeIfAbsent(name, _ -> new HashSet<>()).addAll(named);
          } else if (Retained.is(TaskActor.KEY, user)) {
            named.forEach(
                file ->
                    found.putIfAbsent(
                        file, new FileReference(file, "task " + name, Reason.RECORDED)));
          }
        },
        () -> progress.accept(read.incrementAndGet()));
    jobs.forEach(
        (job, named) -> {
          if (!found.keySet().containsAll(named)) {
            reader
                .ofRetry(job)
                .filter(reference -> named.contains(reference.digest()))
                .forEach(reference -> found.putIfAbsent(reference.digest(), reference));
          }
        });
    return new FileReferences(open.index(), found);
  }

  /** The ids of the tasks that have not ended. Blocks. */
  public Set<String> openTasks() {
    return Set.copyOf(new EntityNames(journal, TaskActor.KEY).open());
  }

  /** Whether the journal has a task, and it is not erased. Blocks. */
  public boolean keepsFiles(TaskId task) {
    return new EntityNames(journal, TaskActor.KEY).has(task.value()) && !isErased(task);
  }

  /** The oldest attempt on these nodes that is expected to end with outputs. Blocks. */
  public Optional<StoredTask> oldestAttemptOn(Set<NodeId> nodes) {
    if (nodes.isEmpty()) {
      return Optional.empty();
    }
    return openTasks().stream()
        .sorted()
        .flatMap(id -> new StoredTasks(journal).find(new TaskId(id)).stream())
        .filter(
            task ->
                task.state() instanceof TaskState.Running running
                    && nodes.contains(running.node())
                    && !running.cancelling()
                    && !TaskOrigin.Endless.isSubmittedWith(task.first().cause()))
        .min(Comparator.comparingLong(StoredTask::startedMs));
  }

  /** The entity of an event; empty if sealing has removed the event, or if its task is erased. */
  private String userAt(long event) {
    return journal.eventsAfter(event - 1, 1).stream()
        .filter(row -> row.ordering() == event)
        .map(StoredRow::persistenceId)
        .filter(id -> !Retained.is(TaskActor.KEY, id) || !isErased(new TaskId(Retained.nameOf(id))))
        .findFirst()
        .orElse("");
  }

  /** Keys are destroyed first, so two erasures at once never both leave a file to the other. */
  private boolean isErased(TaskId id) {
    return !hasKey.test(id)
        && new StoredTasks(journal)
            .find(id)
            .filter(task -> task.isErasable() && task.state() instanceof TaskState.Ended)
            .isPresent();
  }
}
