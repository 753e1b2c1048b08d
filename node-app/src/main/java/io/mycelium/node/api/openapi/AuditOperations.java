package io.mycelium.node.api.openapi;

import static io.mycelium.fleet.api.ApiError.INVALID;
import static io.mycelium.node.api.openapi.Operation.get;
import static io.mycelium.node.api.openapi.Operation.post;
import static io.mycelium.node.api.openapi.Schema.ANY;
import static io.mycelium.node.api.openapi.Schema.BINARY;
import static io.mycelium.node.api.openapi.Schema.BOOLEAN;
import static io.mycelium.node.api.openapi.Schema.INTEGER;
import static io.mycelium.node.api.openapi.Schema.OBJECT;
import static io.mycelium.node.api.openapi.Schema.TEXT;
import static io.mycelium.node.api.openapi.Schema.TEXTS;
import static io.mycelium.node.api.openapi.Schema.TIME;
import static io.mycelium.node.api.openapi.Schema.listOf;
import static io.mycelium.node.api.openapi.Schema.mapOf;
import static io.mycelium.node.api.openapi.Schema.report;
import static io.mycelium.node.api.openapi.Schema.resource;

import io.mycelium.node.api.openapi.Operation.Parameter;
import java.util.List;

/** The operations that read, replay and verify the event log. */
final class AuditOperations {
  private static final String PROGRESS = "The events progress, then result or error";
  private static final Schema TYPED_TIME = TEXT.and("format", "mycelium-time");
  private static final Parameter SKIP_ARCHIVES =
      new Parameter(
          "query",
          "skip-archives",
          BOOLEAN,
          "Whether archived events are left out, so that no archive file is needed");

  private static final Schema OF_EVENT =
      OBJECT
          .with("entity type principal task", TEXT)
          .with("index number", INTEGER)
          .with("at", TIME);

  private static final Schema EVENT =
      resource(
          "Event",
          OF_EVENT
              .with("command digest", TEXT)
              .with(
                  "trace",
                  TEXT.described(
                      "The traceparent of the request, or an id that the node made for it"))
              .with("writer", INTEGER)
              .with("event", ANY.described("The fields of the event, which depend on its type")));

  private static final Schema STEP =
      resource(
          "CauseStep",
          OF_EVENT
              .with("says node release publisher root", TEXT)
              .with("signers", TEXTS)
              .with("sources", mapOf(FleetSchemas.SOURCE_BYTES)));

  private static final Schema REPLAY = OBJECT.with("notes", TEXTS).required("notes");

  private static final Schema EXPLANATION =
      REPLAY
          .with("subject summary", TEXT)
          .with("time", TIME)
          .with("items", listOf(STEP))
          .named("Explanation");

  private static final Schema PAST_FLEET =
      REPLAY
          .with("time", TIME)
          .with("nodes", listOf(FleetSchemas.NODE))
          .with("instances", listOf(FleetSchemas.INSTANCE))
          .with("tasks", listOf(FleetSchemas.TASK))
          .with("releases", listOf(ReleaseSchemas.RELEASE))
          .named("PastFleet");

  private static final Schema CHANGE =
      resource(
          "Change",
          OBJECT.with("kind resource change details", TEXT).with("before after", mapOf(ANY)));

  private static final Schema DIFF =
      REPLAY.with("from to", TIME).with("items", listOf(CHANGE)).named("Diff");

  private static final Schema TOTAL =
      resource("WhatIfTotal", OBJECT.with("measure", TEXT).with("recorded what-if", INTEGER));

  private static final Schema OF_INSTANCE =
      resource(
          "WhatIfInstance", OBJECT.with("instance", TEXT).with("recorded what-if", mapOf(INTEGER)));

  private static final Schema WHAT_IF =
      REPLAY
          .with("time", TIME)
          .with("items", listOf(TOTAL))
          .with("instances", listOf(OF_INSTANCE))
          .named("WhatIf");

  private static final Schema CHECKPOINT =
      OBJECT.with("node merkle-root", TEXT).with("events index", INTEGER).with("at", TIME);

  private static final Schema CHECKPOINTS =
      report(
          "CheckpointReport",
          OBJECT.with("notes", TEXTS),
          resource("Checkpoint", CHECKPOINT.with("alarm", TEXT)));

  private static final Schema POSITION = OBJECT.with("entity", TEXT).with("number index", INTEGER);

  static final Schema VERDICT =
      OBJECT
          .with("intact", BOOLEAN)
          .with("fleet root authority", TEXT)
          .with("events omitted", INTEGER)
          .with("wrong", POSITION.with("reason", TEXT))
          .with("unproven", POSITION.with("events", INTEGER))
          .with("last-good-checkpoint", CHECKPOINT)
          .with("summary notes", TEXTS)
          .required("intact")
          .named("Verdict");

  private AuditOperations() {}

  static List<Operation> all() {
    return List.of(
        get(
                "/v1/events",
                "listEvents",
                "The events after an index; a stream of server-sent events when text/event-stream is accepted")
            .query("after", INTEGER, "Only events after this index")
            .query("id", TEXT, "Only persistence ids with this prefix")
            .query(
                "node",
                TEXT,
                "Only events of this node (name or id) and its instances, and events that name it. A page may then be empty; read on while next advances")
            .query("limit", INTEGER, "The maximum number of events in a page, 1 to 1000")
            .answers(Schema.feed(EVENT))
            .streams("The events event, each an Event")
            .fails(INVALID),
        get(
                "/v1/audit/at",
                "getFleetAt",
                "Nodes, instances, tasks and releases as they were at a time")
            .parameter(time("time"))
            .query("kind", TEXT, "One of nodes, instances, tasks, releases; all by default")
            .query("name", TEXT, "One resource of that kind, or a unique prefix of its name")
            .answers(PAST_FLEET)
            .streams(PROGRESS)
            .fails(INVALID),
        get("/v1/audit/diff", "diffFleet", "What changed between two times")
            .parameter(time("from"))
            .parameter(time("to"))
            .answers(DIFF)
            .streams(PROGRESS)
            .fails(INVALID),
        get("/v1/audit/why/tasks/{task}", "explainTask", "The chain of causes of a task")
            .path("task", TEXT, "Its id, or a unique prefix")
            .parameter(time("at"))
            .answers(EXPLANATION)
            .streams(PROGRESS)
            .fails(INVALID),
        get("/v1/audit/why/nodes/{node}", "explainNode", "The chain of causes of a node's role")
            .path("node", TEXT, "Its id, or a unique prefix")
            .parameter(time("at"))
            .answers(EXPLANATION)
            .streams(PROGRESS)
            .fails(INVALID),
        get(
                "/v1/audit/why/instances/{node}/{component}",
                "explainInstance",
                "The chain of causes of an instance's state")
            .path("node", TEXT, "The node's id, or a unique prefix")
            .parameter(time("at"))
            .answers(EXPLANATION)
            .streams(PROGRESS)
            .fails(INVALID),
        get(
                "/v1/audit/why/residents/{resident}",
                "explainResident",
                "Why a resident started and stopped its tasks")
            .parameter(time("at"))
            .answers(EXPLANATION)
            .streams(PROGRESS)
            .fails(INVALID),
        get(
                "/v1/audit/what-if",
                "replayWhatIf",
                "The downloads, evictions and reloads of past use under other limits")
            .query(
                "retention",
                TEXT,
                "How long an unused bundle stays on disk, such as 10m; as recorded by default")
            .query(
                "memory-limit",
                TEXT,
                "The memory for components on each node, such as 256MiB; as recorded by default")
            .query(
                "idle-grace",
                TEXT,
                "How long an unused component stays loaded; as recorded by default")
            .query(
                "at",
                TYPED_TIME,
                "The end of the replay: RFC 3339, a local time of the node, a duration such as -2h, or now (the default)")
            .answers(WHAT_IF)
            .streams(PROGRESS)
            .fails(INVALID),
        get(
                "/v1/audit/checkpoints",
                "listCheckpoints",
                "The latest checkpoint and the alarm of each node")
            .answers(CHECKPOINTS),
        post(
                "/v1/audit/checkpoints",
                "signCheckpoint",
                "Signs a checkpoint on this node, then answers like GET")
            .answers(CHECKPOINTS),
        get(
                "/v1/audit/verify",
                "verifyLog",
                "Checks the event log against its hash chains and the checkpoints of all nodes")
            .parameter(SKIP_ARCHIVES)
            .answers(VERDICT)
            .streams(PROGRESS)
            .status(200, "the result, also of a log that is not intact"),
        get("/v1/audit/export", "exportLog", "The event log as a file")
            .query("format", TEXT, "native (the default), jsonl or csv")
            .query(
                "from",
                TYPED_TIME,
                "Leaves out tasks that ended earlier; with jsonl and csv, all earlier events")
            .query("to", TYPED_TIME, "Leaves out later events")
            .parameter(SKIP_ARCHIVES)
            .answers("application/octet-stream", BINARY)
            .answers("application/jsonl", TEXT)
            .answers("text/csv", TEXT)
            .fails(INVALID));
  }

  static Parameter time(String name) {
    return new Parameter(
        "query",
        name,
        TYPED_TIME,
        "RFC 3339, a local time of the node, a duration such as -2h, or now (the default)");
  }
}
