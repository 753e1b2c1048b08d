package io.mycelium.node.problem;

import io.mycelium.actors.job.JobName;
import io.mycelium.actors.resident.ResidentName;
import io.mycelium.actors.schedule.ScheduleName;
import io.mycelium.actors.task.body.StepId;
import io.mycelium.api.ComponentId;
import io.mycelium.api.TaskId;
import io.mycelium.fleet.api.ProblemCode;
import java.util.Optional;

/**
 * The work under whose name a task is listed.
 *
 * @param stop the command that gives the work up
 */
record TaskOwner(ProblemCode code, String subject, String stop) {
  static TaskOwner of(TaskId task, ComponentId component) {
    Optional<String> job = JobName.ofTask(task).map(JobName::value);
    String cancel = job.map("job cancel "::concat).orElse("task cancel " + task);
    // Several runs and jobs may share a step, so its id names none of them.
    String own = StepId.isOne(task) ? "steps/" + component : "task/" + task;
    return ScheduleName.ofRun(job.orElse(task.value()))
        .map(name -> new TaskOwner(ProblemCode.SCHEDULE_FAILING, "schedule/" + name, cancel))
        .or(() -> job.map(name -> new TaskOwner(ProblemCode.JOB_FAILED, "job/" + name, cancel)))
        .or(
            () ->
                ResidentName.ofTask(task)
                    .map(
                        name ->
                            new TaskOwner(
                                ProblemCode.RESIDENT_FAILING,
                                "resident/" + name,
                                "resident remove " + name)))
        .orElse(new TaskOwner(ProblemCode.TASK_STUCK, own, cancel));
  }

  /** Whether the work may have several tasks. */
  boolean isGroup() {
    return !subject.startsWith("task/");
  }
}
