package io.mycelium.node.api;

import io.mycelium.actors.job.Submitter;
import io.mycelium.actors.schedule.ScheduleName;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.routes.SchedulesApi.ScheduleBody;

/** The requests for schedules. Calls block, and throw their refusals. */
public interface ScheduleControl {
  /** Adds or replaces a schedule. */
  Resource add(ScheduleBody schedule, Submitter by);

  /** Pauses or resumes a schedule. */
  Resource pause(ScheduleName schedule, boolean paused, Submitter by);

  /** Adds a run now. */
  Resource trigger(ScheduleName schedule, Submitter by);

  /** Removes a schedule. */
  Resource remove(ScheduleName schedule, Submitter by);
}
