package io.mycelium.fleet.routes;

import static io.mycelium.fleet.api.ApiError.INVALID;
import static io.mycelium.fleet.routes.Body.json;
import static io.mycelium.fleet.routes.Body.report;
import static io.mycelium.fleet.routes.Body.text;
import static io.mycelium.fleet.routes.Detail.path;
import static io.mycelium.fleet.routes.Detail.query;

import io.mycelium.fleet.api.ApiRecord;
import io.mycelium.fleet.api.FeedPage;
import io.mycelium.fleet.api.Field;
import io.mycelium.fleet.api.NamedFile;
import io.mycelium.fleet.api.Report;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.api.ResourceKind;
import io.mycelium.fleet.api.Times;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The routes that read, replay and verify the event log. */
public final class AuditApi {
  private static final Detail PROGRESS =
      new Detail.Stream("The events progress, then result or error");
  private static final Group API = new Group("audit");
  private static final Detail SKIP_ARCHIVES =
      query(
          "skip-archives",
          boolean.class,
          "Whether archived and sealed events are left out, so that their files are not needed");
  private static final Detail ALL =
      query("all", boolean.class, "Whether the answer has the lineage, back to the first inputs");

  public static final Operation<Void, FeedPage> LIST_EVENTS =
      API.get(
              "/v1/events",
              "listEvents",
              json(FeedPage.class, EventFacts.class),
              "The events after an index; a stream of server-sent events when text/event-stream is accepted")
          .with(
              query("after", long.class, "Only events after this index"),
              query("id", String.class, "Only persistence ids with this prefix"),
              query("limit", long.class, "The maximum number of events in a page, 1 to 1000"),
              new Detail.Stream("The events event, each an Event"))
          .with(eventFilters("; a page may then be empty, so read on while next advances"))
          .fails(INVALID);

  public static final Operation<Void, FleetAt> GET_FLEET_AT =
      API.get(
              "/v1/audit/at",
              "getFleetAt",
              json(FleetAt.class),
              "Nodes, instances, tasks and releases as they were at a time")
          .with(
              time("time"),
              query(
                  "kind", String.class, "One of nodes, instances, tasks, releases; all by default"),
              query(
                  "name",
                  String.class,
                  "One resource of that kind, or a unique prefix of its name"),
              query(
                  "open",
                  boolean.class,
                  "Only open tasks, loaded instances and nodes that are not lost"),
              PROGRESS)
          .fails(INVALID);

  public static final Operation<Void, Diff> DIFF_FLEET =
      API.get("/v1/audit/diff", "diffFleet", json(Diff.class), "What changed between two times")
          .with(time("from"), time("to"), PROGRESS)
          .fails(INVALID);

  public static final Operation<Void, Explanation> EXPLAIN_TASK =
      API.get(
              "/v1/audit/why/tasks/{task}",
              "explainTask",
              json(Explanation.class),
              "The chain of causes of a task")
          .with(path("task", String.class, "Its id, or a unique prefix"), time("at"), ALL, PROGRESS)
          .fails(INVALID);

  public static final Operation<Void, Explanation> EXPLAIN_NODE =
      API.get(
              "/v1/audit/why/nodes/{node}",
              "explainNode",
              json(Explanation.class),
              "The chain of causes of a node's role")
          .with(path("node", String.class, "Its id, or a unique prefix"), time("at"), PROGRESS)
          .fails(INVALID);

  public static final Operation<Void, Explanation> EXPLAIN_INSTANCE =
      API.get(
              "/v1/audit/why/instances/{node}/{component}",
              "explainInstance",
              json(Explanation.class),
              "The chain of causes of an instance's state")
          .with(
              path("node", String.class, "The node's id, or a unique prefix"),
              query("version", String.class, "Explains the last load of this version"),
              time("at"),
              PROGRESS)
          .fails(INVALID);

  public static final Operation<Void, Explanation> EXPLAIN_SETTING =
      API.get(
              "/v1/audit/why/settings",
              "explainSetting",
              json(Explanation.class),
              "Who changed a live setting")
          .with(Detail.query("key", String.class, "KEY or COMPONENT:KEY"), time("at"), PROGRESS)
          .fails(INVALID);

  public static final Operation<Void, Explanation> EXPLAIN_FILE =
      API.get(
              "/v1/audit/why/files/{digest}",
              "explainFile",
              json(Explanation.class),
              "The task, release, publisher, node and inputs that made a file")
          .with(
              path("digest", String.class, "Its SHA-256, or a unique prefix of at least 8 digits"),
              time("at"),
              ALL,
              PROGRESS)
          .fails(INVALID);

  public static final Operation<Void, WhatIf> REPLAY_WHAT_IF =
      API.get(
              "/v1/audit/what-if",
              "replayWhatIf",
              json(WhatIf.class),
              "The downloads, evictions and reloads of past use under other limits")
          .with(
              query(
                  "retention",
                  String.class,
                  "How long an unused bundle stays on disk, such as 10m; as recorded by default"),
              query(
                  "memory-limit",
                  String.class,
                  "The memory for components on each node, such as 256MiB; as recorded by default"),
              query(
                  "idle-grace",
                  String.class,
                  "How long an unused component stays loaded; as recorded by default"),
              query(
                  "at",
                  Times.class,
                  "The end of the replay: RFC 3339, a local time of the node, a duration such as -2h, or now (the default)"),
              PROGRESS)
          .fails(INVALID);

  public static final Operation<Void, Libraries> LIST_LIBRARIES =
      API.get(
              "/v1/audit/libraries",
              "listLibraries",
              json(Libraries.class),
              "The libraries in the SBOMs of all releases, and the bundles that may have more")
          .with(PROGRESS);

  public static final Operation<Void, ExposureList> GET_EXPOSURE =
      API.get(
              "/v1/audit/exposure",
              "getExposure",
              json(ExposureList.class),
              "On which nodes and for which tasks libraries were on disk and in memory")
          .with(
              query(
                  "purls",
                  String.class,
                  "Package URLs as /v1/audit/libraries has them, separated by spaces"),
              time("at"),
              PROGRESS)
          .fails(INVALID);

  public static final Operation<Void, Report> LIST_CHECKPOINTS =
      API.get(
          "/v1/audit/checkpoints",
          "listCheckpoints",
          report(CheckpointReportFacts.class, CheckpointFacts.class),
          "The latest checkpoint and the alarm of each node");

  public static final Operation<Void, Report> SIGN_CHECKPOINT =
      API.post(
          "/v1/audit/checkpoints",
          "signCheckpoint",
          report(CheckpointReportFacts.class, CheckpointFacts.class),
          "Signs a checkpoint on this node, then answers like GET");

  public static final Operation<Void, LogVerdict> VERIFY_LOG =
      API.get(
              "/v1/audit/verify",
              "verifyLog",
              json(LogVerdict.class),
              "Checks the event log against its hash chains and the checkpoints of all nodes")
          .with(
              SKIP_ARCHIVES,
              query(
                  "allow-missing",
                  boolean.class,
                  "Whether missing archives and sealed files are named and left out, instead of refused"),
              PROGRESS,
              new Detail.Status(200, "the result, also of a log that is not intact"));

  public static final Operation<Void, byte[]> EXPORT_LOG =
      API.get("/v1/audit/export", "exportLog", Body.BYTES, "The event log as a file")
          .with(
              query("format", String.class, "native (the default), digests, jsonl or csv"),
              query(
                  "sizes",
                  String.class,
                  "Numbers of events, separated by commas, after which the file must show the Merkle root"),
              query(
                  "from",
                  Times.class,
                  "Leaves out tasks that ended earlier; with jsonl and csv, all earlier events"),
              query("to", Times.class, "Leaves out later events"),
              SKIP_ARCHIVES,
              text("application/jsonl"),
              text("text/csv"))
          .with(eventFilters("; for jsonl and csv"))
          .fails(INVALID);

  /** An event of the log. */
  public sealed interface EventFacts extends ApiRecord {
    /** An event with its envelope. */
    record Sealed(
        long index,
        Instant at,
        String entity,
        long number,
        String type,
        String principal,
        String command,
        @Nullable String task,
        @Field("The traceparent of the request, or an id that the node made for it")
            @Nullable String trace,
        long writer,
        String digest,
        @Field("The fields of the event, which depend on its type") Object event)
        implements EventFacts {}

    /** A row without an envelope. */
    record Bare(long index, String entity, String type) implements EventFacts {}
  }

  /** The resources of the requested kinds at a time. */
  @Field(schema = "PastFleet")
  public record FleetAt(
      Instant time,
      @Field(of = NodeFacts.class) @Nullable List<Resource> nodes,
      @Field(of = InstanceFacts.class) @Nullable List<Resource> instances,
      @Field(of = TaskStatusFacts.class) @Nullable List<Resource> tasks,
      @Field(of = ReleaseFacts.class) @Nullable List<Resource> releases,
      @Field(required = true) List<String> notes)
      implements ApiRecord {}

  /** The changes between two times. */
  public record Diff(
      Instant from,
      Instant to,
      @Field(of = ChangeFacts.class) List<Resource> items,
      @Field(required = true) List<String> notes)
      implements ApiRecord {}

  /** The facts of one resource that differ. */
  public record ChangeFacts(
      String kind,
      String resource,
      String change,
      String details,
      Map<String, Object> before,
      Map<String, Object> after)
      implements ApiRecord {}

  /** A chain of causes. */
  public record Explanation(
      String subject,
      Instant time,
      String summary,
      @Field(of = CauseStepFacts.class) List<Resource> items,
      @Field(required = true) List<String> notes,
      @Field("Only with the parameter all") @Nullable Lineage lineage)
      implements ApiRecord {}

  /** The tasks behind a file or a task, the latest first, and the files that were given to them. */
  public record Lineage(List<LineageTasks> tasks, List<LineageInputs> inputs)
      implements ApiRecord {}

  /** The tasks of a lineage with one step or job, release and operation; lists are cut. */
  public record LineageTasks(
      String says,
      @Field("Their step or job, in words") @Nullable String of,
      String release,
      String operation,
      long count,
      @Field("The first 100 ids") List<String> tasks,
      List<String> inputsFrom,
      List<String> startedBy,
      @Field("How many of them later runs have reused") long reused,
      List<String> reusedBy)
      implements ApiRecord {}

  /** The files of a lineage that one principal has given; lists are cut. */
  public record LineageInputs(
      String says,
      @Field(
              value =
                  "Whether tasks had made equal content before, these are lists that can't be read, or first inputs",
              oneOf = "made unread first")
          String origin,
      String givenBy,
      List<String> givenTo,
      List<String> madeBy,
      long count,
      @Field("The first by name; an answer has at most 10,000") List<NamedFile> files)
      implements ApiRecord {}

  /** One event in a chain of causes. */
  public sealed interface CauseStepFacts extends ApiRecord {
    /** The event in words. */
    record Sentence(long index, Instant at, String says, String principal, @Nullable String task)
        implements CauseStepFacts {}

    /** The event's position in its entity. */
    record Source(String entity, long number, String type) implements CauseStepFacts {}

    /** The node and the release that the event concerns. */
    record Subject(@Nullable String node, @Nullable String release) implements CauseStepFacts {}

    /** The files of a task's submission, or of its outcome. */
    record Files(@Nullable List<NamedFile> inputs, @Nullable List<NamedFile> outputs)
        implements CauseStepFacts {}

    /** The signers of a release, or the sources of its bundle. */
    record Evidence(
        String publisher,
        @Nullable List<String> signers,
        String root,
        @Nullable Map<String, InstanceFacts.SourceBytes> sources)
        implements CauseStepFacts {}
  }

  /** Past use under other limits. */
  public record WhatIf(
      Instant time,
      @Field(of = WhatIfTotalFacts.class) List<Resource> items,
      @Field(of = WhatIfInstanceFacts.class) List<Resource> instances,
      @Field(required = true) List<String> notes)
      implements ApiRecord {}

  /** One measure for the fleet. */
  public record WhatIfTotalFacts(String measure, long recorded, long whatIf) implements ApiRecord {}

  /** All measures for one instance. */
  public record WhatIfInstanceFacts(
      String instance, Map<String, Long> recorded, Map<String, Long> whatIf) implements ApiRecord {}

  /** The package URLs of all releases, and the bundles whose libraries are not known. */
  public record Libraries(
      List<String> purls,
      @Field(of = UnknownBundleFacts.class) List<Resource> unknown,
      @Field(required = true) List<String> notes,
      @Field("The types of package that this version searches images for") List<String> searchable)
      implements ApiRecord {}

  /** A bundle without a readable SBOM, or an image, whose SBOM has only some types of package. */
  public record UnknownBundleFacts(
      String bundle,
      String reason,
      @Field("The types of package, such as npm, for which its libraries are known")
          List<String> searched)
      implements ApiRecord {
    /** A bundle of which no library is known. */
    public UnknownBundleFacts(String bundle, String reason) {
      this(bundle, reason, List.of());
    }
  }

  /** The bundles that have some libraries, and their stays on nodes. */
  public record ExposureList(
      Instant time,
      List<String> bundles,
      @Field(of = ExposureFacts.class) List<Resource> items,
      @Field(required = true) List<String> notes)
      implements ApiRecord {}

  /** One stay of a bundle on a node. */
  public record ExposureFacts(
      String node,
      String bundle,
      List<String> libraries,
      @Field(oneOf = "disk memory") String place,
      Instant from,
      @Field("Left out while the stay lasts") @Nullable Instant to,
      @Field("How the stay ended, and whether that is proven") String end,
      long attempts,
      List<String> tasks,
      @Field("Whether further items or steps may have used it") boolean incomplete)
      implements ApiRecord {}

  /** The nodes that did not answer. */
  public record CheckpointReportFacts(List<String> notes) implements ApiRecord {}

  /** The latest checkpoint and the alarm of a node. */
  public sealed interface CheckpointFacts extends ApiRecord {
    /** A checkpoint. */
    @Field(schema = "SignedCheckpoint")
    record Signed(String node, long events, long index, String merkleRoot, Instant at)
        implements CheckpointFacts {}

    /** The alarm; empty for none. */
    record Alarm(String node, String alarm) implements CheckpointFacts {}
  }

  /** The result of a verification. */
  @Field(schema = "Verdict")
  public record LogVerdict(
      @Field(required = true) boolean intact,
      String fleet,
      String root,
      String authority,
      long events,
      long omitted,
      @Nullable LogPosition wrong,
      @Nullable LogPosition unproven,
      CheckpointFacts.@Nullable Signed lastGoodCheckpoint,
      List<String> summary,
      List<String> notes)
      implements ApiRecord {}

  /** The first wrong event with its reason, or the first of so many unproven events. */
  public record LogPosition(
      @Nullable String reason,
      @Nullable Long events,
      @Nullable String entity,
      @Nullable Long number,
      @Nullable Long index)
      implements ApiRecord {}

  private AuditApi() {}

  /** The operation that explains a resource which users add by name, such as a job. */
  public static Operation<Void, Explanation> explain(ResourceKind kind, String summary) {
    return API.get(
            "/v1/audit/why/%s/{%s}".formatted(kind.path(), kind.singular()),
            "explain" + ResourcesApi.capitalized(kind.singular()),
            json(Explanation.class),
            summary)
        .with(time("at"), PROGRESS)
        .fails(INVALID);
  }

  private static Detail[] eventFilters(String remark) {
    return new Detail[] {
      query(
          "search",
          String.class,
          "Only events whose entity, type, principal or fields contain this text, in any case"
              + remark),
      query("type", String.class, "Only events whose type begins with this text" + remark),
      query("principal", String.class, "Only events whose principal contains this text" + remark),
      query(
          "node",
          String.class,
          "Only events of this node (name or id) and its instances, and events that name it"
              + remark),
      query("since", Times.class, "Only events from this time on" + remark),
      query("until", Times.class, "Only events before this time" + remark)
    };
  }

  static Detail time(String name) {
    return query(
        name,
        Times.class,
        "RFC 3339, a local time of the node, a duration such as -2h, or now (the default)");
  }
}
