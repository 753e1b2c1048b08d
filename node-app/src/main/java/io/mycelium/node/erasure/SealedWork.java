package io.mycelium.node.erasure;

import io.mycelium.actors.event.Payload;
import io.mycelium.actors.job.ItemPageActor;
import io.mycelium.actors.job.JobActor;
import io.mycelium.actors.job.JobName;
import io.mycelium.actors.job.JobPlan;
import io.mycelium.actors.schedule.ScheduleActor;
import io.mycelium.actors.schedule.ScheduleName;
import io.mycelium.actors.task.TaskActor;
import io.mycelium.actors.task.TaskCipher;
import io.mycelium.actors.task.TaskEvent;
import io.mycelium.actors.task.TaskReply;
import io.mycelium.actors.task.TaskState;
import io.mycelium.api.TaskId;
import io.mycelium.audit.erasure.NamedFiles;
import io.mycelium.audit.proof.SealedJournal;
import io.mycelium.audit.retention.Retained;
import io.mycelium.audit.views.RecordedViews;
import io.mycelium.distribution.Digest;
import io.mycelium.persistence.StoredRow;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityTypeKey;

/**
 * Reads the erasable work in the sealed files. It skips files that are missing or damaged, since
 * keys must be destroyed without them too. Blocks.
 */
record SealedWork(SealedJournal files) implements AutoCloseable {
  private static final int MAX_NAMED = 3;

  /** The events of one submission of a task, which end early if a file is skipped. */
  record Task(TaskId id, byte[] header, List<TaskEvent> events) {
    /** The task with its content; empty if that needs another key. */
    Optional<TaskReply.Description> decrypted(byte[] key) {
      TaskState state = new TaskState.Absent();
      for (TaskEvent event : events) {
        state = state.after(event);
      }
      Optional<TaskCipher> cipher = TaskCipher.of(key, header);
      return cipher.isPresent() && state instanceof TaskState.Ended ended
          ? Optional.of(
              TaskCipher.decrypted(
                  RecordedViews.described(ended, ""), cipher, TaskReply.Content.ERASED))
          : Optional.empty();
    }
  }

  /** All erasable tasks that have had one of these ids. */
  List<Task> tasks(List<TaskId> ids) {
    List<Task> tasks = new ArrayList<>();
    List<StoredRow> rows = new ArrayList<>(rows(TaskActor.KEY, ids.stream().map(TaskId::value)));
    rows.sort(Comparator.comparing(StoredRow::persistenceId));
    for (StoredRow row : rows) {
      TaskEvent event = TaskActor.EVENTS.decode(row.envelope().payload());
      if (event instanceof TaskEvent.Submitted first) {
        tasks.add(
            new Task(
                first.task(),
                Objects.requireNonNullElse(first.encryption(), new byte[0]),
                new ArrayList<>(List.of(first))));
      } else if (!tasks.isEmpty()
          && tasks.getLast().id().value().equals(Retained.nameOf(row.persistenceId()))
          && tasks.getLast().events().size() + 1 == row.sequenceNr()) {
        tasks.getLast().events().add(event);
      }
    }
    return tasks.stream().filter(task -> task.header().length > 0).toList();
  }

  /** The ids of the erasable tasks that begin with a prefix. */
  List<String> taskNames(String start) {
    return files.readableFirsts(
        Retained.prefixOf(TaskActor.KEY) + start,
        row ->
            TaskActor.EVENTS.decode(row.envelope().payload()) instanceof TaskEvent.Submitted first
                    && first.encryption() != null
                ? Optional.of(first.task().value())
                : Optional.empty());
  }

  /** The plans of all jobs that have had a name, erasable or not. */
  List<JobPlan> plans(JobName job) {
    return rows(JobActor.KEY, Stream.of(job.value())).stream()
        .flatMap(
            row -> NamedFiles.planIn(JobActor.EVENTS.decode(row.envelope().payload())).stream())
        .toList();
  }

  /** The plans of a schedule's rules, erasable or not. */
  List<JobPlan> plans(ScheduleName schedule) {
    return rows(ScheduleActor.KEY, Stream.of(schedule.value())).stream()
        .map(row -> ScheduleActor.EVENTS.decode(row.envelope().payload()))
        .flatMap(event -> NamedFiles.planIn(event).stream())
        .toList();
  }

  /** The event of a page of items. */
  Optional<Payload> page(Digest digest) {
    return rows(ItemPageActor.KEY, Stream.of(digest.hex())).stream()
        .findFirst()
        .map(row -> row.envelope().payload());
  }

  /** A sentence on the files that were skipped so far, if any were. */
  Optional<String> lack() {
    List<String> names = files.unreadable();
    return names.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "files and logs may stay, because %d sealed files are missing or damaged (%s); put them into archive/ in the fleet directory, or start the member that has them, and repeat the command"
                .formatted(
                    names.size(), String.join(", ", names.stream().limit(MAX_NAMED).toList())));
  }

  private List<StoredRow> rows(EntityTypeKey<?> type, Stream<String> names) {
    return files.readableEvents(
        new TreeSet<>(names.map(name -> Retained.prefixOf(type) + name).toList()));
  }

  @Override
  public void close() {
    files.close();
  }
}
