package io.mycelium.node.api.http;

import io.mycelium.actors.event.Cause;
import io.mycelium.actors.job.JobName;
import io.mycelium.actors.job.Submitter;
import io.mycelium.actors.schedule.ScheduleName;
import io.mycelium.fleet.routes.JobsApi;
import io.mycelium.fleet.routes.SchedulesApi;
import io.mycelium.node.api.JobControl;
import io.mycelium.node.api.ScheduleControl;
import java.util.List;
import java.util.UUID;

/** Binds the routes of jobs and schedules. */
public final class JobRoutes {
  private JobRoutes() {}

  /** The routes besides the lists and descriptions that all kinds have. */
  public static List<Route> over(JobControl jobs, ScheduleControl schedules) {
    return List.of(
        Route.of(JobsApi.STORE_ITEMS, (request, page) -> jobs.store(page.items(), by(request))),
        Route.of(JobsApi.SUBMIT_JOB, (request, job) -> jobs.submit(job, by(request))),
        Route.of(JobsApi.CANCEL_JOB, request -> jobs.cancel(job(request), by(request))),
        Route.of(JobsApi.RETRY_JOB, request -> jobs.retry(job(request), by(request))),
        Route.of(
            JobsApi.LIST_ITEMS,
            request ->
                jobs.items(job(request), request.query("state", ""), request.number("cursor", 0))),
        Route.of(SchedulesApi.ADD_SCHEDULE, (request, body) -> schedules.add(body, by(request))),
        Route.of(
            SchedulesApi.PAUSE_SCHEDULE,
            request -> schedules.pause(schedule(request), true, by(request))),
        Route.of(
            SchedulesApi.RESUME_SCHEDULE,
            request -> schedules.pause(schedule(request), false, by(request))),
        Route.of(
            SchedulesApi.TRIGGER_SCHEDULE,
            request -> schedules.trigger(schedule(request), by(request))),
        Route.of(
            SchedulesApi.REMOVE_SCHEDULE,
            request -> schedules.remove(schedule(request), by(request))));
  }

  private static JobName job(ApiRequest request) {
    return new JobName(request.path("job"));
  }

  private static ScheduleName schedule(ApiRequest request) {
    return new ScheduleName(request.path("schedule"));
  }

  private static Submitter by(ApiRequest request) {
    String id = request.query("id", "");
    if (id.length() > Cause.MAX_LENGTH) {
      throw new IllegalArgumentException(
          "id has %d characters, the limit is %d; use a UUID"
              .formatted(id.length(), Cause.MAX_LENGTH));
    }
    return new Submitter(
        request.who().name(),
        request.who().role().name(),
        id.isEmpty() ? UUID.randomUUID().toString() : id);
  }
}
