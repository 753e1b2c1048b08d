package io.mycelium.node.api.openapi;

import static io.mycelium.fleet.api.ApiError.INVALID;
import static io.mycelium.node.api.openapi.Operation.get;
import static io.mycelium.node.api.openapi.Schema.INTEGER;
import static io.mycelium.node.api.openapi.Schema.OBJECT;
import static io.mycelium.node.api.openapi.Schema.TEXT;
import static io.mycelium.node.api.openapi.Schema.TEXTS;
import static io.mycelium.node.api.openapi.Schema.TIME;
import static io.mycelium.node.api.openapi.Schema.list;
import static io.mycelium.node.api.openapi.Schema.listOf;
import static io.mycelium.node.api.openapi.Schema.mapOf;
import static io.mycelium.node.api.openapi.Schema.resource;

import java.util.List;

/** The operations that a dashboard polls. */
final class ViewOperations {
  private static final Schema ATTEMPT =
      resource(
          "Attempt",
          OBJECT
              .with("attempt", INTEGER)
              .with("node outcome reason", TEXT)
              .with("waiting placed running ended", TIME));
  private static final Schema VOLUME =
      resource(
          "Volume",
          OBJECT
              .with("volume state user detail", TEXT)
              .with("size-bytes replicas", INTEGER)
              .with("nodes", TEXTS));
  private static final Schema NODE_ANSWER =
      resource(
          "NodeAnswer",
          OBJECT.with("answer", OBJECT.described("Absent if the node gave none in time")));
  private static final Schema PERIOD =
      OBJECT
          .with("from to", TIME)
          .with(
              "changes",
              listOf(INTEGER).described("The number of changes in each equal part of it"))
          .with("losses", listOf(OBJECT.with("node", TEXT).with("time", TIME)));
  private static final Schema TIMELINE =
      OBJECT
          .with(
              "indexed-events", INTEGER.described("The only field while the index is being built"))
          .with(
              "replayed", Schema.BOOLEAN.described("Present if the time is too old for the index"))
          .with("time", TIME)
          .with("period", PERIOD)
          .with("nodes", listOf(FleetSchemas.NODE))
          .with("instances", listOf(FleetSchemas.INSTANCE))
          .with("tasks", list(FleetSchemas.TASK))
          .with("task-counts", mapOf(INTEGER))
          .with("notes", TEXTS)
          .named("Timeline");

  private ViewOperations() {}

  static List<Operation> all() {
    return List.of(
        get("/v1/task-counts", "countTasks", "The number of listed tasks in each state")
            .answers(mapOf(INTEGER)),
        get("/v1/tasks/{task}/attempts", "listAttempts", "The last 100 attempts of a task")
            .answers(list(ATTEMPT))
            .fails(INVALID),
        get("/v1/volumes", "listVolumes", "The volumes of storage-management")
            .answers(list(VOLUME)),
        get("/v1/each-node/memory", "getMemoryOfEachNode", "/v1/memory of each reachable node")
            .answers(list(NODE_ANSWER)),
        get("/v1/each-node/swarms", "listSwarmsOfEachNode", "/v1/swarms of each reachable node")
            .answers(list(NODE_ANSWER)),
        get(
                "/v1/audit/verification",
                "getLastVerification",
                "The last verification on this machine")
            .answers(OBJECT.with("time", TIME).with("result", AuditOperations.VERDICT)),
        ResourceOperations.listing(
            get(
                    "/v1/audit/timeline",
                    "getTimeline",
                    "The fleet at a time; the filters select its tasks")
                .parameter(AuditOperations.time("time"))
                .answers(TIMELINE)));
  }
}
