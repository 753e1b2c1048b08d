package io.mycelium.actors.schedule;

import io.mycelium.actors.job.JobPlan;

/** The times and the tasks of a schedule. */
public record ScheduleRule(
    String cron, String timeZone, Overlap overlap, Missed missed, JobPlan plan) {
  /** The fate of a run that is due while an earlier one is open. */
  public enum Overlap {
    /** The run does not happen. */
    SKIP,
    /** The run starts when the earlier ones have ended. */
    QUEUE,
    /** The run starts at once. */
    ALLOW
  }

  /** The fate of the runs that were due during an outage. */
  public enum Missed {
    /** None of them happens. */
    SKIP,
    /** One run takes the place of all. */
    ONCE
  }

  /** The due times. */
  public CronTimes times() {
    return CronTimes.ofStored(cron, timeZone);
  }
}
