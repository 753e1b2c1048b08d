package io.mycelium.fleet.routes;

import static io.mycelium.fleet.api.ApiError.INVALID;
import static io.mycelium.fleet.routes.AuditApi.time;
import static io.mycelium.fleet.routes.Body.json;
import static io.mycelium.fleet.routes.Body.list;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.fleet.api.ApiError;
import io.mycelium.fleet.api.ApiRecord;
import io.mycelium.fleet.api.Field;
import io.mycelium.fleet.api.ListPage;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.api.Times;
import io.mycelium.fleet.routes.AuditApi.LogVerdict;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The routes that a dashboard polls. */
public final class ViewsApi {
  private static final Group API = new Group("views");

  public static final Operation<Void, JsonNode> COUNT_TASKS =
      API.get(
              "/v1/task-counts",
              "countTasks",
              json(JsonNode.class, Long.class),
              "The number of listed tasks in each state; the filters select them, apart from the state. Those that have left the node count as moved")
          .with(ResourcesApi.filters())
          .fails(INVALID);

  public static final Operation<Void, ListPage> LIST_OWNERS =
      API.get(
              "/v1/tasks/{task}/owners",
              "listOwners",
              list(OwnerFacts.class),
              "The job, run, schedule, service, resident or task that has submitted a task, the nearest first")
          .fails(INVALID);

  public static final Operation<Void, Life> GET_LIFE =
      API.get(
              "/v1/components/{component}/life/{node}",
              "getLife",
              json(Life.class),
              "When a component was on a node's disk, in its memory and in use, by the last 2,000 events")
          .with(Detail.path("node", String.class, "Its name or id"))
          .fails(INVALID);

  public static final Operation<Arguments, Input> MAKE_INPUT =
      API.post(
              "/v1/components/{component}/input",
              "makeInput",
              json(Input.class),
              "The input of an operation from arguments such as name=Ada; changes nothing")
          .takes(json(Arguments.class), TasksApi.MAX_TASK_BYTES)
          .with(Detail.IDEMPOTENT)
          .fails(INVALID, ApiError.NOT_FOUND);

  public static final Operation<Void, NodeClock> GET_CLOCK =
      API.get(
          "/v1/clock",
          "getClock",
          Body.json(NodeClock.class),
          "The time of this node, and the last index of the event log");

  public static final Operation<Void, TaskActivity> GET_TASK_ACTIVITY =
      API.get(
              "/v1/task-activity",
              "getTaskActivity",
              Body.json(TaskActivity.class),
              "How many of the listed tasks succeeded, failed and were open, in 60 steps up to now")
          .with(
              Detail.query("since", Times.class, "The start of the period; an hour ago by default"),
              Detail.query("component", String.class, "Only the tasks of this component"))
          .fails(ApiError.INVALID);

  public static final Operation<Void, ListPage> LIST_ATTEMPTS =
      API.get(
              "/v1/tasks/{task}/attempts",
              "listAttempts",
              list(AttemptFacts.class),
              "The last 100 attempts of a task")
          .fails(INVALID);

  public static final Operation<Void, ListPage> LIST_VOLUMES =
      API.get(
          "/v1/volumes",
          "listVolumes",
          list(VolumeFacts.class),
          "The volumes of storage-management");

  public static final Operation<Void, ListPage> GET_MEMORY_OF_EACH_NODE =
      API.get(
          "/v1/each-node/memory",
          "getMemoryOfEachNode",
          list(NodeAnswerFacts.class),
          "/v1/memory of each reachable node");

  public static final Operation<Void, ListPage> LIST_SWARMS_OF_EACH_NODE =
      API.get(
          "/v1/each-node/swarms",
          "listSwarmsOfEachNode",
          list(NodeAnswerFacts.class),
          "/v1/swarms of each reachable node");

  public static final Operation<Void, Verification> GET_LAST_VERIFICATION =
      API.get(
          "/v1/audit/verification",
          "getLastVerification",
          json(Verification.class),
          "The last verification on this machine");

  public static final Operation<Void, TimelineView> GET_TIMELINE =
      API.get(
              "/v1/audit/timeline",
              "getTimeline",
              json(TimelineView.class),
              "The fleet at a time; the filters select its tasks")
          .with(time("time"))
          .with(ResourcesApi.filters())
          .fails(INVALID);

  /** The life of a component on a node. */
  public record Life(
      @Field("Whether earlier events are left out, and with them stages and leases that began then")
          boolean cut,
      @Field(required = true) List<LifeStage> stages,
      @Field(required = true) List<LeaseCount> leases)
      implements ApiRecord {}

  /** A time that a version has spent in one stage; {@code retained} lies within {@code cached}. */
  public record LifeStage(
      @Field(oneOf = "downloading cached retained loading loaded unloading") String stage,
      String version,
      Instant from,
      @Field("Left out while it lasts") @Nullable Instant to)
      implements ApiRecord {}

  /** The number of leases from a time on. Items in quick succession share one. */
  public record LeaseCount(Instant from, int leases) implements ApiRecord {}

  /** The work that a task belongs to. */
  public record OwnerFacts(
      @Field(oneOf = "jobs schedules services residents tasks") String kind, String owner)
      implements ApiRecord {}

  /** The arguments of an operation of the newest release. */
  public record Arguments(
      @Field(required = true) String operation,
      @Field(max = 1_000, value = "Each as key=value, or key:=JSON") List<String> arguments)
      implements ApiRecord {}

  /** An input, and the warnings about values that look like another type. */
  public record Input(byte[] input, @Field(required = true) List<String> warnings)
      implements ApiRecord {}

  /** A time in which an attempt was paused. */
  public record AttemptPause(
      Instant from, @Field("Left out unless the attempt went on") @Nullable Instant to)
      implements ApiRecord {}

  /** One attempt of a task. */
  public sealed interface AttemptFacts extends ApiRecord {
    /** The attempt's node, and since when the task had waited. */
    record Placed(long attempt, String node, Instant waiting, Instant placed)
        implements AttemptFacts {}

    /** The attempt's start. */
    record Running(Instant running) implements AttemptFacts {}

    /** The pauses of an attempt that had some. */
    record Paused(List<AttemptPause> pauses) implements AttemptFacts {}

    /** The attempt's end. */
    record Ended(Instant ended, String outcome, String reason) implements AttemptFacts {}

    /** The usage of an attempt that was measured. */
    record Used(UsageApi.AttemptUsageFacts usage) implements AttemptFacts {}
  }

  /** A volume; one of an unknown format has only its name, state and detail. */
  public record VolumeFacts(
      String volume,
      String state,
      @Nullable Long sizeBytes,
      @Nullable Integer replicas,
      @Nullable List<String> nodes,
      @Nullable String user,
      String detail)
      implements ApiRecord {}

  /** The answer of one node. */
  public record NodeAnswerFacts(
      @Field(value = "Absent if the node gave none in time", of = Object.class)
          @Nullable JsonNode answer)
      implements ApiRecord {}

  /** The last verification, if there was one. */
  public record Verification(@Nullable Instant time, @Nullable LogVerdict result)
      implements ApiRecord {}

  /** The fleet at a time. */
  @Field(schema = "Timeline")
  public sealed interface TimelineView extends ApiRecord {
    /** The index is being built. */
    record Indexing(@Field("The only field while the index is being built") long indexedEvents)
        implements TimelineView {}

    /** The time, within the period of the log. */
    record Frame(
        Instant time,
        TimelinePeriod period,
        @Field("Present if the time is too old for the index") @Nullable Boolean replayed)
        implements TimelineView {}

    /** The resources at that time. */
    record State(
        @Field(of = NodeFacts.class) List<Resource> nodes,
        @Field(of = InstanceFacts.class) List<Resource> instances,
        @Field(of = TaskStatusFacts.class) ListPage tasks,
        Map<String, Long> taskCounts,
        List<String> notes)
        implements TimelineView {}
  }

  /** The period from the first event to now. */
  public record TimelinePeriod(
      Instant from,
      Instant to,
      @Field("The number of changes in each equal part of it") List<Integer> changes,
      List<NodeLoss> losses)
      implements ApiRecord {}

  /** The loss of a node. */
  public record NodeLoss(String node, Instant time) implements ApiRecord {}

  /** The time of a node, and the last index of the event log. */
  public record NodeClock(Instant time, long index) implements ApiRecord {}

  /** The listed tasks of a period, in steps of equal length. */
  public record TaskActivity(
      Instant from,
      Instant to,
      List<Long> succeeded,
      List<Long> failed,
      @Field("The tasks that waited or ran at some time in each step") List<Long> open)
      implements ApiRecord {}

  private ViewsApi() {}
}
