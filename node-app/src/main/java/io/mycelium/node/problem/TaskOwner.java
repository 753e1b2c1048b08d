package io.mycelium.node.problem;

import io.mycelium.actors.event.TaskOrigin;
import io.mycelium.api.ComponentId;
import io.mycelium.fleet.api.ProblemCode;

/**
 * The work under whose name a task is listed.
 *
 * @param stop the command that gives the work up
 */
record TaskOwner(ProblemCode code, String subject, String stop) {
  static TaskOwner of(TaskOrigin origin, ComponentId component) {
    String cancel =
        origin instanceof TaskOrigin.OfJob item
            ? "job cancel " + item.job()
            : "task cancel " + origin.task();
    return switch (origin) {
      case TaskOrigin.ScheduledRun run -> ofRun(run, cancel);
      case TaskOrigin.OfJob item ->
          TaskOrigin.ScheduledRun.ofJob(item.job())
              .map(run -> ofRun(run, cancel))
              .orElse(new TaskOwner(ProblemCode.JOB_FAILED, "job/" + item.job(), cancel));
      case TaskOrigin.Resident(String name, _) ->
          new TaskOwner(
              ProblemCode.RESIDENT_FAILING, "resident/" + name, "resident remove " + name);
      // Several runs and jobs may share a step, so its id names none of them.
      case TaskOrigin.Step _ -> new TaskOwner(ProblemCode.TASK_STUCK, "steps/" + component, cancel);
      case TaskOrigin.Direct _, TaskOrigin.Replica _ ->
          new TaskOwner(ProblemCode.TASK_STUCK, "task/" + origin.task(), cancel);
    };
  }

  private static TaskOwner ofRun(TaskOrigin.ScheduledRun run, String stop) {
    return new TaskOwner(ProblemCode.SCHEDULE_FAILING, "schedule/" + run.schedule(), stop);
  }

  /** Whether the work may have several tasks. */
  boolean isGroup() {
    return !subject.startsWith("task/");
  }
}
