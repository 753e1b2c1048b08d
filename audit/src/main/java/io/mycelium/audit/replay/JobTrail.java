package io.mycelium.audit.replay;

import io.mycelium.actors.event.TaskOrigin;
import io.mycelium.actors.job.JobActor;
import io.mycelium.actors.job.JobEvent;
import io.mycelium.actors.job.JobName;
import io.mycelium.actors.job.JobState;
import io.mycelium.fleet.api.ResourceKind;
import java.util.function.Predicate;

/** Picks the events that explain a job or one of its tasks. */
final class JobTrail extends Trail {
  /** The most events that are shown besides the first. */
  private static final int MAX_EVENTS = 100;

  JobTrail() {
    super(ResourceKind.JOBS, "Who started a job, and which of its items failed", JobName::new);
  }

  @Override
  String explain(String name, Steps steps) {
    JobState state =
        add(
            new JobName(name),
            steps,
            event ->
                event instanceof JobEvent.ItemsEnded ended
                    ? !ended.failed().isEmpty()
                    : !(event instanceof JobEvent.Resized));
    if (state.submitted() == null) {
      throw missing(name, steps.time());
    }
    return "At %s, job %s had the state %s: %s."
        .formatted(steps.time(), name, state.status().text(), state.tally());
  }

  @Override
  void addOrigin(TaskOrigin origin, Steps steps) {
    if (origin instanceof TaskOrigin.OfJob item) {
      addRequests(new JobName(item.job()), steps);
    }
  }

  /** Collects the submission of a job, and the later requests to it. */
  static void addRequests(JobName job, Steps steps) {
    var _ =
        add(
            job,
            steps,
            event ->
                !(event instanceof JobEvent.ItemsEnded
                    || event instanceof JobEvent.ItemRetried
                    || event instanceof JobEvent.Resized
                    || event instanceof JobEvent.Ended));
  }

  private static JobState add(JobName name, Steps steps, Predicate<JobEvent> shown) {
    TaskOrigin.ScheduledRun.ofJob(name.value()).ifPresent(run -> ScheduleTrail.addRun(run, steps));
    return steps.addFirstAndLast(
        JobActor.TYPE, name.value(), MAX_EVENTS, shown, each -> JobSentences.of(name, each));
  }
}
