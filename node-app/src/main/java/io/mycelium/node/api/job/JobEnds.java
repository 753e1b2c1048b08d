package io.mycelium.node.api.job;

import io.mycelium.actors.event.Envelope;
import io.mycelium.actors.event.TaskOrigin;
import io.mycelium.actors.job.JobActor;
import io.mycelium.actors.job.JobEvent;
import io.mycelium.actors.job.JobState;
import io.mycelium.actors.schedule.ScheduleActor;
import io.mycelium.actors.schedule.ScheduleEvent;
import io.mycelium.node.api.entity.EntityNames;
import io.mycelium.node.notify.Notice;
import io.mycelium.node.notify.Notifier;
import io.mycelium.persistence.JournalReader;
import io.mycelium.persistence.StoredRow;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Reads from the journal's feed the ends of the jobs and runs that name a webhook.
 *
 * @param webhookOf the webhook that a schedule names now
 */
public record JobEnds(JournalReader journal, Function<String, Optional<String>> webhookOf)
    implements Notifier.Ends {
  private static final int PAGE = 2_000;

  @Override
  public Notifier.Ended after(long index) {
    EntityNames jobs = new EntityNames(journal, JobActor.KEY);
    EntityNames schedules = new EntityNames(journal, ScheduleActor.KEY);
    long reached = Math.max(index, journal.lastIndex());
    List<StoredRow> rows = new ArrayList<>();
    for (EntityNames kind : List.of(jobs, schedules)) {
      List<StoredRow> page = journal.eventsAfter(index, kind.prefix(), PAGE);
      rows.addAll(page);
      reached = page.size() < PAGE ? reached : Math.min(reached, page.getLast().ordering());
    }
    long through = reached;
    return new Notifier.Ended(
        rows.stream()
            .filter(row -> row.ordering() <= through)
            .sorted(Comparator.comparingLong(StoredRow::ordering))
            .map(StoredRow::envelope)
            .flatMap(
                event ->
                    (event.persistenceId().startsWith(jobs.prefix())
                            ? ofJob(event, jobs)
                            : ofRun(event, schedules, jobs))
                        .stream())
            .toList(),
        through);
  }

  private Optional<Notice> ofJob(Envelope end, EntityNames jobs) {
    if (!(JobActor.EVENTS.decode(end.payload()) instanceof JobEvent.Ended)) {
      return Optional.empty();
    }
    String name = end.persistenceId().substring(jobs.prefix().length());
    return jobs.first(name)
        .map(
            first -> JobState.EMPTY.after(JobActor.EVENTS.decode(first.payload())).plan().webhook())
        .map(webhook -> Notice.of(summary(name, stateAt(end)), end.time().wall(), webhook));
  }

  /** Replays the job up to its end, since the entity may have been retried by now. */
  private JobState stateAt(Envelope end) {
    JobState job = JobState.EMPTY;
    for (long from = 1; from <= end.sequenceNr(); from += PAGE) {
      for (Envelope event : journal.envelopes(end.persistenceId(), from, end.sequenceNr(), PAGE)) {
        job = job.after(JobActor.EVENTS.decode(event.payload()));
      }
    }
    return job;
  }

  private static Notice.JobEnd summary(String name, JobState job) {
    return new Notice.JobEnd(
        name,
        TaskOrigin.ScheduledRun.ofJob(name).map(TaskOrigin.ScheduledRun::schedule).orElse(""),
        job.status().text(),
        job.plan().items(),
        job.items().succeeded(),
        job.failed());
  }

  /** The notice of a run's end; empty for a run that is a job, which has its own notice. */
  private Optional<Notice> ofRun(Envelope end, EntityNames schedules, EntityNames jobs) {
    if (!(ScheduleActor.EVENTS.decode(end.payload())
            instanceof ScheduleEvent.RunEnded(String run, boolean succeeded, _))
        || jobs.has(run)) {
      return Optional.empty();
    }
    String schedule = end.persistenceId().substring(schedules.prefix().length());
    Notice.JobEnd ended =
        succeeded
            ? new Notice.JobEnd(run, schedule, "succeeded", 1, 1, 0)
            : new Notice.JobEnd(run, schedule, "failed", 1, 0, 1);
    return webhookOf.apply(schedule).map(webhook -> Notice.of(ended, end.time().wall(), webhook));
  }
}
