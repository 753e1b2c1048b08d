package io.mycelium.audit.erasure;

import io.mycelium.actors.instance.ListedFiles;
import io.mycelium.actors.instance.TaskFile;
import io.mycelium.actors.task.TaskActor;
import io.mycelium.actors.task.TaskEvent;
import io.mycelium.actors.task.TaskState;
import io.mycelium.api.NodeId;
import io.mycelium.api.TaskId;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.file.StoredFile;
import io.mycelium.persistence.JournalReader;
import io.mycelium.persistence.StoredRow;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The nodes, attempts and files that a task's events name.
 *
 * @param erasable whether it was submitted with a key
 * @param attempts the number of its last attempt
 */
public record TaskTraces(
    boolean erasable, boolean ended, long attempts, Set<NodeId> nodes, Set<Digest> files) {
  private static final String PREFIX = TaskActor.KEY.name() + "|";
  private static final int PAGE = 500;

  /** Reads the events and the lists of files of a task; empty if the journal has none. Blocks. */
  public static Optional<TaskTraces> of(
      JournalReader journal, TaskId task, Function<StoredFile, byte[]> lists) {
    List<TaskEvent> events = new ArrayList<>();
    journal.forEach(
        PREFIX + task, 1, row -> events.add(TaskActor.EVENTS.decode(row.envelope().payload())));
    return of(events, lists);
  }

  /** The traces in a task's events, from the first on. Blocks. */
  public static Optional<TaskTraces> of(
      List<TaskEvent> events, Function<StoredFile, byte[]> lists) {
    TaskState state = new TaskState.Absent();
    Set<NodeId> nodes = new TreeSet<>();
    Set<Digest> files = new LinkedHashSet<>();
    for (TaskEvent event : events) {
      state = state.after(event);
      files(event, lists).forEach(files::add);
      if (event instanceof TaskEvent.Placed placed) {
        nodes.add(placed.node());
      }
    }
    return state instanceof TaskState.Known known
            && events.getFirst() instanceof TaskEvent.Submitted submitted
        ? Optional.of(
            new TaskTraces(
                submitted.encryption() != null,
                known instanceof TaskState.Ended,
                known.attempt(),
                nodes,
                files))
        : Optional.empty();
  }

  /** The traces of several erasable tasks that have ended, with the highest attempt. */
  public static TaskTraces ofAll(List<TaskTraces> tasks) {
    Set<NodeId> nodes = new TreeSet<>();
    Set<Digest> files = new LinkedHashSet<>();
    for (TaskTraces task : tasks) {
      nodes.addAll(task.nodes());
      files.addAll(task.files());
    }
    long attempts = tasks.stream().mapToLong(TaskTraces::attempts).max().orElse(0);
    return new TaskTraces(true, true, attempts, nodes, files);
  }

  /** A copy with further files. */
  public TaskTraces with(Collection<Digest> further) {
    Set<Digest> all = new LinkedHashSet<>(files);
    all.addAll(further);
    return new TaskTraces(erasable, ended, attempts, nodes, all);
  }

  private static Stream<Digest> files(TaskEvent event, Function<StoredFile, byte[]> lists) {
    Stream<TaskFile> files =
        switch (event) {
          case TaskEvent.Submitted submitted -> submitted.body().work().files().stream();
          case TaskEvent.PredecessorSucceeded done -> done.inputs().stream();
          case TaskEvent.LogKept kept -> Stream.of(kept.log());
          case TaskEvent.Outcome end ->
              Stream.ofNullable(end.files())
                  .flatMap(
                      left ->
                          Stream.concat(left.outputs().stream(), Stream.ofNullable(left.log())));
          default -> Stream.empty();
        };
    return ListedFiles.reachable(files.toList(), lists).stream()
        .filter(file -> file.sizeBytes() > 0)
        .map(TaskFile::digest);
  }

  /**
   * The other tasks that have some of these files.
   *
   * @param users for each file that a task has which is not erased, one such task
   * @param nodes where the erased ones ran, which may still have copies
   */
  public record Shared(Map<Digest, TaskId> users, Set<NodeId> nodes) {}

  /**
   * Searches the events of all other tasks for these files. Blocks.
   *
   * <p>A task counts as erased once its key is gone. So two erasures at the same time never both
   * leave a file to the other.
   */
  public Shared sharedWith(
      JournalReader journal,
      Set<TaskId> own,
      Predicate<TaskId> hasKey,
      Function<StoredFile, byte[]> lists,
      LongConsumer progress) {
    Shared shared = new Shared(new HashMap<>(), new TreeSet<>());
    Set<TaskId> skipped = new HashSet<>(own);
    long read = 0;
    for (List<StoredRow> page = files.isEmpty() ? List.of() : journal.eventsAfter(0, PREFIX, PAGE);
        !page.isEmpty();
        page = journal.eventsAfter(page.getLast().ordering(), PREFIX, PAGE)) {
      for (StoredRow row : page) {
        TaskId task = new TaskId(row.persistenceId().substring(PREFIX.length()));
        // A plain task keeps its files when a sealed one with its id is erased.
        if (row.sequenceNr() == 1
            && own.contains(task)
            && TaskActor.EVENTS.decode(row.envelope().payload())
                instanceof TaskEvent.Submitted first
            && first.encryption() == null) {
          skipped.remove(task);
        }
        List<Digest> common =
            skipped.contains(task)
                ? List.of()
                : files(TaskActor.EVENTS.decode(row.envelope().payload()), lists)
                    .filter(file -> files.contains(file) && !shared.users().containsKey(file))
                    .toList();
        if (!common.isEmpty()) {
          of(journal, task, lists)
              .filter(other -> other.erasable() && other.ended() && !hasKey.test(task))
              .ifPresentOrElse(
                  erased -> shared.nodes().addAll(erased.nodes()),
                  () -> common.forEach(file -> shared.users().put(file, task)));
        }
      }
      read += page.size();
      progress.accept(read);
    }
    return shared;
  }
}
