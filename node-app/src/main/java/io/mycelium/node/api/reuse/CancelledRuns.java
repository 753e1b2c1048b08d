package io.mycelium.node.api.reuse;

import io.mycelium.actors.event.Cause;
import io.mycelium.actors.event.TaskOrigin;
import io.mycelium.actors.task.TaskActivity;
import io.mycelium.actors.task.TaskActor;
import io.mycelium.actors.task.TaskCommand;
import io.mycelium.actors.task.TaskObserver;
import io.mycelium.actors.task.TaskReply;
import io.mycelium.actors.task.TaskState;
import io.mycelium.api.TaskId;
import io.mycelium.node.api.entity.EntityClient;
import io.mycelium.node.api.task.RecentTasks;
import io.mycelium.persistence.JournalReader;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Cancels the steps on this member whose run is cancelled. A runner cancels the tasks that its
 * attempt knows, but a run may be cancelled between two attempts, or before an answer arrives. Each
 * open task reports again every few seconds, so a failed sweep loses nothing. Thread-safe.
 */
public final class CancelledRuns implements TaskObserver {
  private final EntityClient asking;
  private final RecentTasks runs;
  private final Map<TaskId, Cause> reported = new ConcurrentHashMap<>();

  public CancelledRuns(EntityClient asking, JournalReader journal) {
    this.asking = asking;
    this.runs = new RecentTasks(journal);
  }

  @Override
  public void checked(TaskId task, TaskState.Open state, Supplier<TaskActivity> activity) {
    if (TaskOrigin.Step.isSubmittedWith(state.order().cause())) {
      reported.put(task, state.order().cause());
    }
  }

  @Override
  public Consumer<TaskState> writing(TaskId task) {
    return state -> {
      if (state instanceof TaskState.Ended) {
        left(task);
      }
    };
  }

  @Override
  public void left(TaskId task) {
    reported.remove(task);
  }

  /** Looks at the runs of the open steps. Blocks. */
  public void sweep() {
    Map<String, Boolean> cancelled = new HashMap<>();
    for (TaskId task : List.copyOf(reported.keySet())) {
      Cause submission = reported.get(task);
      if (submission != null
          && TaskOrigin.Step.starter(submission)
              .filter(run -> cancelled.computeIfAbsent(run, this::isCancelled))
              .isPresent()
          && reported.remove(task, submission)) {
        Cause cause = submission.withCommand("cancel");
        var _ =
            asking.<TaskCommand, TaskReply>untilAnswered(
                TaskActor.KEY, task.value(), replyTo -> new TaskCommand.Cancel(cause, replyTo));
      }
    }
  }

  private boolean isCancelled(String run) {
    return runs.find(new TaskId(run))
        .filter(
            task ->
                task.state() instanceof TaskState.Ended end
                    && end.outcome() == TaskState.Outcome.CANCELLED)
        .isPresent();
  }
}
