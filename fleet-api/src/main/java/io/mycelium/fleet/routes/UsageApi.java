package io.mycelium.fleet.routes;

import io.mycelium.fleet.api.ApiError;
import io.mycelium.fleet.api.ApiRecord;
import io.mycelium.fleet.api.Field;
import io.mycelium.fleet.api.ListPage;
import io.mycelium.fleet.api.Resource;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The resources that the programs of tasks, jobs and steps have used. */
public final class UsageApi {
  public static final Operation<Void, Resource> GET_JOB_USAGE =
      new Group("jobs")
          .get(
              "/v1/jobs/{job}/usage",
              "getJobUsage",
              Body.resource(UsageSummaryFacts.class),
              "The median and maximum usage of a job's ended items; ask again while some are unread")
          .fails(ApiError.INVALID, ApiError.NOT_FOUND, ApiError.UNAVAILABLE);

  public static final Operation<Void, ListPage> LIST_STEP_USAGE =
      new Group("tasks")
          .get(
              "/v1/tasks/{task}/usage",
              "listTaskStepUsage",
              Body.list(UsageSummaryFacts.class),
              "The same for each step of a run, with the times of some items; none for most tasks")
          .fails(ApiError.INVALID, ApiError.NOT_FOUND, ApiError.UNAVAILABLE);

  /** The usage of an attempt; a figure that is unknown is left out. */
  public record AttemptUsageFacts(
      @Field("From the program's start to its end") @Nullable Long durationMs,
      @Field("Of all its processes") @Nullable Long processorMs,
      @Nullable Long peakMemoryBytes,
      @Field("The names of the figures that come from samples, and may be too low")
          List<String> sampled,
      @Field("Why figures are left out") @Nullable String missing)
      implements ApiRecord {}

  /** The usage of the last attempts of the ended items of a job or step. */
  public record UsageSummaryFacts(
      @Field("The ended items that were read, failed and reused ones included") int items,
      @Field("The ended items that the figures do not cover yet") int unread,
      @Field("Of a step: its reused items, which count with the figures of earlier work")
          @Nullable Integer reused,
      @Nullable UsageSpread durationMs,
      @Nullable UsageSpread processorMs,
      @Nullable UsageSpread peakMemoryBytes,
      @Field("Why items lack figures") @Nullable String missing,
      @Field("Of a step: up to 50 evenly chosen items that the run has started, and the longest")
          @Nullable List<ItemSpan> spans)
      implements ApiRecord {}

  /** One figure over many items; left out if none has it. */
  public record UsageSpread(
      long median,
      long max,
      @Field("The items that have the figure") int items,
      @Field("Those of them whose figure comes from samples, and may be too low") int sampled,
      @Field("Whether the median may be off by up to 1 %") boolean approximate)
      implements ApiRecord {}

  /** The last attempt of an item on its node, with the transfers of its files. */
  public record ItemSpan(
      String item,
      String task,
      @Field(oneOf = "running ran failed") String state,
      Instant started,
      @Nullable Instant ended)
      implements ApiRecord {}

  private UsageApi() {}
}
