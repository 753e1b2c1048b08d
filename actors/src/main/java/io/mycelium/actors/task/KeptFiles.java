package io.mycelium.actors.task;

import io.mycelium.actors.instance.TaskFile;
import java.util.List;

/** Decides the events for a log or a standard output that a node has stored after its attempt. */
public final class KeptFiles {
  /** The name of the file in a {@code task.log-kept} that is a standard output, and not a log. */
  public static final String STDOUT = "stdout";

  private KeptFiles() {}

  /** None if an event names such a file already. A standard output needs its log recorded. */
  static List<TaskEvent> keep(TaskState state, long attempt, TaskFile file) {
    TaskEvent.LogKept kept = new TaskEvent.LogKept(attempt, file);
    if (!file.name().equals(STDOUT)) {
      return lacksLog(state, attempt) ? List.of(kept) : List.of();
    }
    List<TaskEvent.LogKept> earlier =
        state instanceof TaskState.Known known
            ? known.order().logs().stream().filter(each -> each.attempt() == attempt).toList()
            : List.of();
    // INVARIANT: the last such event of an attempt names its log. Readers do not look at the
    // file's name.
    return earlier.stream().distinct().count() == 1 ? List.of(kept, earlier.getFirst()) : List.of();
  }

  /** Whether the attempt is over, and no event names its log. */
  private static boolean lacksLog(TaskState state, long attempt) {
    long last =
        switch (state) {
          case TaskState.Absent _ -> 0;
          case TaskState.Waiting waiting -> waiting.attempt();
          case TaskState.Attempting current -> current.attempt() - 1;
          case TaskState.Ended ended -> ended.attempt();
        };
    return state instanceof TaskState.Known known
        && (attempt <= last || OfflineRun.isOwn(known.order().task(), attempt))
        && known.order().logs().stream().noneMatch(kept -> kept.attempt() == attempt);
  }
}
