package io.mycelium.node.api.job;

import io.mycelium.actors.job.ItemSteps;
import io.mycelium.actors.job.JobActor;
import io.mycelium.actors.job.JobName;
import io.mycelium.actors.job.JobState;
import io.mycelium.actors.task.body.NetworkTask;
import io.mycelium.api.TaskId;
import io.mycelium.node.api.entity.EntityClient;
import io.mycelium.node.api.entity.EntityNames;
import io.mycelium.node.api.task.StoredTasks;
import io.mycelium.persistence.JournalReader;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Objects;
import java.util.SequencedMap;

/** Finds the tasks of the items of jobs. Thread-safe; calls block. */
public final class ItemTasks {
  /** A client reads a job page by page, so the events of this many jobs are not read again. */
  private static final int MAX_JOBS = 8;

  private final JournalReader journal;
  private final SequencedMap<Submission, Reader> recent = new LinkedHashMap<>();

  /** The name of a sealed job can be used again. */
  private record Submission(JobName name, Instant time) {}

  /** A finder that has read no job yet. */
  public ItemTasks(JournalReader journal) {
    this.journal = journal;
  }

  /** The task of an item. Until one that reuses work has ended, that is the latest of its key. */
  public TaskId of(JobName name, JobState job, int item, PlainItems items) {
    if (job.plan().recipe() == null || items.isErased(item)) {
      return name.task(item);
    }
    NetworkTask body = items.task(item);
    JobState.Status status = job.statusOf(item);
    return status == JobState.Status.SUCCEEDED || status == JobState.Status.FAILED
        ? EntityClient.reading(() -> readerOf(name, job).task(job, item, body))
        : new StoredTasks(journal).latest(job.plan().keyOf(body));
  }

  private synchronized Reader readerOf(JobName name, JobState job) {
    Submission submission = new Submission(name, Objects.requireNonNull(job.submitted()).time());
    Reader reader = recent.computeIfAbsent(submission, _ -> new Reader(name, job));
    if (recent.size() > MAX_JOBS) {
      recent.pollFirstEntry();
    }
    return reader;
  }

  /** Follows the events of one job. */
  private final class Reader {
    private final String entity;
    private final ItemSteps steps;
    private long next = 1;
    private JobState known = JobState.EMPTY;

    Reader(JobName name, JobState job) {
      this.entity = new EntityNames(journal, JobActor.KEY).prefix() + name;
      this.steps = new ItemSteps(name, job.plan());
    }

    @SuppressWarnings("ReferenceEquality") // A request uses one object for all its items.
    synchronized TaskId task(JobState job, int item, NetworkTask body) {
      if (job != known) {
        journal.forEach(
            entity,
            next,
            row -> {
              steps.add(JobActor.EVENTS.decode(row.envelope().payload()));
              next = row.sequenceNr() + 1;
            });
        known = job;
      }
      return steps.task(item, body);
    }
  }
}
