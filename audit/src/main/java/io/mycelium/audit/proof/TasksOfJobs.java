package io.mycelium.audit.proof;

import io.mycelium.actors.event.TaskOrigin;
import io.mycelium.actors.job.JobActor;
import io.mycelium.actors.job.JobName;
import io.mycelium.actors.job.JobState;
import io.mycelium.actors.task.TaskActor;
import io.mycelium.api.TaskId;
import io.mycelium.persistence.JournalReader;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The ended tasks that jobs still need, and that are therefore not archived: those of an open job,
 * the items that a retry would run with all batches, and the predecessors of a job that has not
 * succeeded.
 */
public final class TasksOfJobs {
  private static final String JOBS = JobActor.KEY.name() + "|";
  private static final String TASKS = TaskActor.KEY.name() + "|";
  private static final int PAGE = 500;

  private final Map<JobName, JobState> unfinished = new HashMap<>();
  private final Set<TaskId> predecessors = new HashSet<>();

  /** Replays all jobs. */
  public TasksOfJobs(JournalReader journal) {
    for (List<String> page = journal.persistenceIds(JOBS, JOBS, PAGE);
        !page.isEmpty();
        page = journal.persistenceIds(JOBS, page.getLast(), PAGE)) {
      page.forEach(id -> replay(journal, id));
    }
    unfinished
        .values()
        .forEach(job -> predecessors.addAll(job.plan().template().work().options().after()));
  }

  private void replay(JournalReader journal, String id) {
    JobName name = new JobName(id.substring(JOBS.length()));
    journal.forEach(
        id,
        1,
        row ->
            unfinished.put(
                name,
                unfinished
                    .getOrDefault(name, JobState.EMPTY)
                    .after(JobActor.EVENTS.decode(row.envelope().payload()))));
    unfinished.computeIfPresent(
        name, (_, job) -> job.status() == JobState.Status.SUCCEEDED ? null : job);
  }

  /** Whether a job needs the task with this persistence id. */
  public boolean contains(String id) {
    TaskId task = new TaskId(id.substring(TASKS.length()));
    if (predecessors.contains(task)) {
      return true;
    }
    if (!(TaskOrigin.claimedBy(task) instanceof TaskOrigin.OfJob item)) {
      return false;
    }
    JobState job = unfinished.get(new JobName(item.job()));
    return job != null
        && (job.isOpen()
            || item instanceof TaskOrigin.Batch
            || job.statusOf(item.first()) != JobState.Status.SUCCEEDED);
  }
}
