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
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The nodes, attempts and files that a task's events name.
 *
 * @param attempts the number of its last attempt
 */
public record TaskTraces(long attempts, Set<NodeId> nodes, Set<Digest> files) {
  private static final String PREFIX = TaskActor.KEY.name() + "|";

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
        ? Optional.of(new TaskTraces(known.attempt(), nodes, files))
        : Optional.empty();
  }

  /** The traces of several tasks, with the highest attempt. */
  public static TaskTraces ofAll(List<TaskTraces> tasks) {
    Set<NodeId> nodes = new TreeSet<>();
    Set<Digest> files = new LinkedHashSet<>();
    for (TaskTraces task : tasks) {
      nodes.addAll(task.nodes());
      files.addAll(task.files());
    }
    long attempts = tasks.stream().mapToLong(TaskTraces::attempts).max().orElse(0);
    return new TaskTraces(attempts, nodes, files);
  }

  /** A copy with further files. */
  public TaskTraces with(Collection<Digest> further) {
    Set<Digest> all = new LinkedHashSet<>(files);
    all.addAll(further);
    return new TaskTraces(attempts, nodes, all);
  }

  private static Stream<Digest> files(TaskEvent event, Function<StoredFile, byte[]> lists) {
    return ListedFiles.reachable(NamedFiles.in(event).all(), lists).stream()
        .filter(file -> file.sizeBytes() > 0)
        .map(TaskFile::digest);
  }
}
