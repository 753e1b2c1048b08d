package io.mycelium.fleet.client;

import io.mycelium.fleet.api.ResourceKind;
import io.mycelium.fleet.routes.ResourcesApi;
import io.mycelium.fleet.routes.SchedulesApi;
import io.mycelium.fleet.routes.SchedulesApi.RemovedScheduleFacts;
import io.mycelium.fleet.routes.SchedulesApi.ScheduleBody;
import io.mycelium.fleet.routes.SchedulesApi.ScheduleFacts;
import io.mycelium.fleet.routes.SchedulesApi.ScheduleRunFacts;
import java.util.UUID;

/** Adds and changes schedules. Calls block, and fail as those of {@link FleetClient} do. */
public final class ScheduleClient {
  private final ApiClient api;

  /** A client that sends its requests through this one. */
  public ScheduleClient(ApiClient api) {
    this.api = api;
  }

  /** Adds a schedule; {@link JobClient#store} makes the pages of one that starts jobs. */
  public ScheduleFacts add(ScheduleBody schedule) {
    return api.send(SchedulesApi.ADD_SCHEDULE.at().body(schedule)).as(ScheduleFacts.class);
  }

  /** The schedule with its next times and latest runs. */
  public ScheduleFacts status(String schedule) {
    return api.send(ResourcesApi.one(ResourceKind.SCHEDULES, schedule)).as(ScheduleFacts.class);
  }

  /** Lets no further run become due. */
  public ScheduleFacts pause(String schedule) {
    return api.send(SchedulesApi.PAUSE_SCHEDULE.at(schedule)).as(ScheduleFacts.class);
  }

  /** Continues a paused schedule with its next time. */
  public ScheduleFacts resume(String schedule) {
    return api.send(SchedulesApi.RESUME_SCHEDULE.at(schedule)).as(ScheduleFacts.class);
  }

  /** Adds a run now. */
  public ScheduleRunFacts trigger(String schedule) {
    return api.send(SchedulesApi.TRIGGER_SCHEDULE.at(schedule).query("id", UUID.randomUUID()))
        .as(ScheduleRunFacts.class);
  }

  /** Removes a schedule; runs that have started go on. */
  public RemovedScheduleFacts remove(String schedule) {
    return api.send(SchedulesApi.REMOVE_SCHEDULE.at(schedule)).as(RemovedScheduleFacts.class);
  }
}
