package io.mycelium.audit.replay;

import io.mycelium.actors.event.Cause;
import io.mycelium.actors.event.TaskOrigin;
import io.mycelium.actors.instance.TaskFile;
import io.mycelium.actors.job.Batch;
import io.mycelium.actors.step.StoredTask;
import io.mycelium.actors.task.TaskEvent;
import io.mycelium.actors.task.TaskState;
import io.mycelium.api.TaskId;
import io.mycelium.audit.replay.History.Kind;
import io.mycelium.audit.replay.History.Recorded;
import io.mycelium.distribution.Digest;
import io.mycelium.runtime.lifecycle.Lease;
import java.time.Instant;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The files that a task has received and passed on. Positions are indexes of the feed. */
final class TracedTask {
  final String id;

  /** The files that each predecessor has added. */
  final Map<Awaited, List<TaskFile>> awaited = new LinkedHashMap<>();

  Cause cause = Cause.of("core:audit", "absent");
  String operation = "";
  String release = "";
  List<TaskFile> outputs = List.of();

  /** 0 if the log lacks the task. */
  long submitted;

  /** The position of the success, or else of the last event. */
  long ended;

  private final Set<Integer> succeeded = new HashSet<>();
  private final Set<Key> passedOn = new HashSet<>();
  private List<TaskFile> given = List.of();
  private Batch.@Nullable ItemFiles batch;
  private boolean erasable;
  private boolean hasUnreadList;
  private String encrypted = "";

  /** A task or a job that has supplied files at a position. */
  record Awaited(String name, boolean isJob, long index) {}

  /** A file without its folders, which change from step to step. */
  record Key(Digest digest, String name) {
    static Key of(TaskFile file) {
      return new Key(file.digest(), file.name().substring(file.name().lastIndexOf('/') + 1));
    }
  }

  TracedTask(String id, History history, Instant time, StoredLists lists) {
    this.id = id;
    var _ = history.replay(Kind.TASK, id, time, recorded -> add(recorded, lists));
  }

  /** The result of a success as the file {@code stdout}; of a batch, that of each item. */
  static List<TaskFile> results(String task, TaskEvent event) {
    if (!(event instanceof TaskEvent.Succeeded done)) {
      return List.of();
    }
    List<Batch.Outcome> items = outcomes(task, done);
    return items.isEmpty()
        ? result("", done.result()).toList()
        : items.stream()
            .flatMap(item -> result(Batch.filePrefix(item.number()), item.result()))
            .toList();
  }

  private static Stream<TaskFile> result(String folder, byte @Nullable [] result) {
    return result == null
        ? Stream.empty()
        : StoredTask.printed(List.of(), result).stream()
            .map(file -> TaskFile.of(folder + file.name(), file.content()));
  }

  private static List<Batch.Outcome> outcomes(String task, TaskEvent.Succeeded done) {
    return TaskOrigin.claimedBy(task, TaskOrigin.Batch.class).isPresent()
        ? Batch.outcomes(done.result())
        : List.of();
  }

  private void add(Recorded<TaskEvent, TaskState> recorded, StoredLists lists) {
    ended = succeeded.isEmpty() ? recorded.index() : ended;
    switch (recorded.event()) {
      case TaskEvent.Submitted first -> {
        submitted = recorded.index();
        cause = first.cause();
        operation = first.body().work().operation();
        release = first.body().loads().getFirst().component().value();
        erasable = first.encryption() != null;
        given = first.body().work().files();
        batch = first.body().work().options().batch() == null ? null : new Batch.ItemFiles(given);
      }
      case TaskEvent.PredecessorSucceeded done when !done.inputs().isEmpty() -> {
        Optional<String> job = Sentences.awaitedJob(recorded.before(), done);
        String name = job.orElse(done.predecessor().value());
        awaited.put(new Awaited(name, job.isPresent(), recorded.index()), done.inputs());
      }
      case TaskEvent.Running running when !running.leases().isEmpty() -> {
        Lease lease = running.leases().getFirst();
        release = lease.component() + "@" + lease.version();
      }
      case TaskEvent.Succeeded done -> add(done, lists);
      default -> {}
    }
  }

  private void add(TaskEvent.Succeeded done, StoredLists lists) {
    succeeded.add(0);
    outcomes(id, done).stream()
        .filter(item -> item.result() != null)
        .forEach(item -> succeeded.add(item.number()));
    outputs = FileTrail.outputs(done);
    Optional<TaskFile> printed =
        origin() instanceof TaskOrigin.Step
            ? Optional.of(StoredTask.asFile(done.result()))
            : StoredTask.printed(outputs, done.result());
    encrypted = erasable ? printed.map(TaskFile::name).orElse("") : "";
    Stream.concat(lists.expand(outputs), printed.stream())
        .forEach(
            file -> {
              hasUnreadList |= StoredLists.isList(file);
              passedOn.add(Key.of(file));
            });
  }

  /** Its own component. */
  String component() {
    return release.split("@", 2)[0];
  }

  boolean isErasable() {
    return erasable;
  }

  boolean isAbsent() {
    return submitted == 0;
  }

  /** Whether the task, for 0, or this item of a batch has succeeded before a position. */
  boolean precedes(int item, long index) {
    return succeeded.contains(item) && ended < index;
  }

  /** The item of a batch that a file belongs to; 0 for any other task. */
  int itemOf(TaskFile file) {
    return batch == null ? 0 : Batch.numberOf(file);
  }

  /** The id of the task, for 0, or of this item of a batch. */
  String nameOf(int item) {
    return item > 0 && origin() instanceof TaskOrigin.Batch own
        ? new TaskOrigin.Item(own.job(), item - 1).task().value()
        : id;
  }

  TaskOrigin origin() {
    return TaskOrigin.of(new TaskId(id), cause);
  }

  /** The files of the submission: all for 0, or those that this item of a batch sees. */
  List<TaskFile> given(int item) {
    return batch == null || item == 0 ? given : batch.all(item);
  }

  /** The files and lists of the submission and of all predecessors. */
  List<TaskFile> inputs(int item) {
    return Stream.concat(given(item).stream(), awaited.values().stream().flatMap(List::stream))
        .toList();
  }

  Set<Key> passedOn() {
    return passedOn;
  }

  boolean hasUnreadList() {
    return hasUnreadList;
  }

  /** Whether the task may have passed on a file without the log showing its digest. */
  boolean mayHaveMade(Key file) {
    return isAbsent() || hasUnreadList || file.name().equals(encrypted);
  }

  /** The memory that this takes, as a number of files. */
  int weight() {
    return 10 + inputs(0).size() + outputs.size() + passedOn.size();
  }
}
