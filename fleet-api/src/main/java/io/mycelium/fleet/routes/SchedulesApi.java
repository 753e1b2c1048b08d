package io.mycelium.fleet.routes;

import io.mycelium.fleet.api.Access;
import io.mycelium.fleet.api.ApiRecord;
import io.mycelium.fleet.api.Field;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.api.ResourceKind;
import io.mycelium.fleet.routes.JobsApi.JobItem;
import io.mycelium.fleet.routes.JobsApi.TaskTemplate;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The routes that change schedules. */
public final class SchedulesApi {
  private static final Group API = new Group("schedules");

  public static final Operation<ScheduleBody, Resource> ADD_SCHEDULE =
      API.order(
              "/v1/schedules",
              "addSchedule",
              ScheduleFacts.class,
              "Adds a schedule; repeating the same rule is idempotent")
          .takes(Body.json(ScheduleBody.class), JobsApi.MAX_BYTES)
          .with(Detail.IDEMPOTENT, new Detail.Adds(ResourceKind.SCHEDULES));

  public static final Operation<Void, Resource> PAUSE_SCHEDULE =
      API.order(
              "/v1/schedules/{schedule}/pause",
              "pauseSchedule",
              ScheduleFacts.class,
              "Lets no further run become due")
          .with(Detail.IDEMPOTENT);

  public static final Operation<Void, Resource> RESUME_SCHEDULE =
      API.order(
              "/v1/schedules/{schedule}/resume",
              "resumeSchedule",
              ScheduleFacts.class,
              "Continues a paused schedule with its next time")
          .with(Detail.IDEMPOTENT);

  public static final Operation<Void, Resource> TRIGGER_SCHEDULE =
      API.order(
              "/v1/schedules/{schedule}/trigger",
              "triggerSchedule",
              ScheduleRunFacts.class,
              "Adds a run now; it waits for earlier runs unless overlaps are allowed")
          .with(JobsApi.REQUEST_ID);

  public static final Operation<Void, Resource> REMOVE_SCHEDULE =
      API.order(
          "/v1/schedules/{schedule}/remove",
          "removeSchedule",
          RemovedScheduleFacts.class,
          "Removes a schedule; runs that have started go on");

  public static final Operation<Void, Resource> ERASE_SCHEDULE =
      API.order(
              "/v1/schedules/{schedule}/erase",
              "eraseSchedule",
              TasksApi.ErasureFacts.class,
              "Removes an erasable schedule, and erases its input and all its runs; repeat it until it is done")
          .needs(Access.ADMIN)
          .with(
              Detail.query(
                  "all",
                  boolean.class,
                  "Whether to erase other sealed tasks with the ids of its runs too"),
              Detail.IDEMPOTENT);

  private SchedulesApi() {}

  /** A schedule as a request has it. With items or pages each run is a job, else a task. */
  @Field(schema = "NewSchedule")
  public record ScheduleBody(
      @Field(required = true, max = 63) String name,
      @Field(required = true, value = "Minute, hour, day, month and weekday") String cron,
      @Field(orElse = "\"UTC\"") String timeZone,
      @Field(orElse = "\"skip\"", oneOf = "skip queue allow") String overlap,
      @Field(orElse = "\"once\"", oneOf = "skip once") String missed,
      @Field(orElse = "false", value = "Replaces another rule of this name") boolean replace,
      @Field(required = true) @Nullable TaskTemplate task,
      @Field(value = JobsApi.PARALLEL, min = 1, max = JobsApi.MAX_PARALLEL) int parallel,
      @Field(max = JobsApi.MAX_PAGE_ITEMS, value = "Makes each run a job of these items")
          List<JobItem> items,
      @Field(max = JobsApi.MAX_PAGES, value = "Instead of items: the digests of stored pages")
          List<String> pages,
      @Field(name = "notify", value = NotifyApi.OF_RUNS) @Nullable String webhook)
      implements ApiRecord {
    /** Treats an empty webhook as none, since a missing field is read as empty. */
    public ScheduleBody {
      webhook = "".equals(webhook) ? null : webhook;
    }

    /** A schedule of single tasks, with the defaults. */
    public static ScheduleBody of(String name, String cron, String timeZone, TaskTemplate task) {
      return new ScheduleBody(
          name,
          cron,
          timeZone,
          "skip",
          "once",
          false,
          task,
          JobsApi.FOLLOW_FLEET,
          List.of(),
          List.of(),
          null);
    }
  }

  /** A schedule and its latest runs. */
  public record ScheduleFacts(
      String schedule,
      String component,
      String operation,
      String cron,
      String timeZone,
      String overlap,
      String missed,
      @Field("The items of each run; 0 if a run is a single task") int items,
      String principal,
      @Field(oneOf = "active paused") String state,
      @Field("The next due time; empty while paused") String next,
      @Field("The next five, with the offsets of the time zone") List<String> nextTimes,
      @Field("The state of the latest run") String last,
      @Field("Why a run can't be submitted, or why the latest did not succeed") String reason,
      @Field("The last ten runs that ended or were skipped, then the open ones")
          List<ScheduleRunFacts> runs,
      @Field(name = "notify", value = NotifyApi.OF_RUNS) @Nullable String webhook)
      implements ApiRecord {}

  /** One run of a schedule. */
  public record ScheduleRunFacts(
      @Field("The id of its task, or the name of its job") String run,
      @Field(oneOf = "queued running succeeded failed skipped") String state,
      String reason)
      implements ApiRecord {}

  /** A schedule that was removed. */
  public record RemovedScheduleFacts(String schedule, String state) implements ApiRecord {}
}
