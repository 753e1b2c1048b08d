package io.mycelium.node.api.openapi;

import static io.mycelium.fleet.api.ApiError.INVALID;
import static io.mycelium.fleet.api.ApiError.NOT_FOUND;
import static io.mycelium.node.api.openapi.Operation.get;
import static io.mycelium.node.api.openapi.Operation.order;
import static io.mycelium.node.api.openapi.Schema.ANY;
import static io.mycelium.node.api.openapi.Schema.BASE64;
import static io.mycelium.node.api.openapi.Schema.BODY;
import static io.mycelium.node.api.openapi.Schema.BOOLEAN;
import static io.mycelium.node.api.openapi.Schema.INTEGER;
import static io.mycelium.node.api.openapi.Schema.OBJECT;
import static io.mycelium.node.api.openapi.Schema.TEXT;
import static io.mycelium.node.api.openapi.Schema.TEXTS;
import static io.mycelium.node.api.openapi.Schema.anyOf;
import static io.mycelium.node.api.openapi.Schema.mapOf;
import static io.mycelium.node.api.openapi.Schema.resource;

import io.mycelium.api.TaskContext;
import io.mycelium.fleet.api.TaskSubmission;
import io.mycelium.node.api.openapi.Operation.Parameter;
import java.util.List;

/** The operations that change tasks and residents, and the log of a task. */
final class TaskOperations {
  static final String WAIT =
      "Answers with the task's details when it has ended, or after this time, such as 30s; at most 5min. A busy node may answer earlier";
  private static final Parameter TRACEPARENT =
      new Parameter(
          "header",
          "traceparent",
          TEXT,
          "W3C Trace Context; the task's events have it as the fact trace. An invalid one is ignored");

  private static final Schema WORK =
      BODY.with("component operation", TEXT)
          .with("versions", TEXT.withDefault("*"))
          .with(
              "input", BASE64.described("At most %d bytes".formatted(TaskContext.MAX_INPUT_BYTES)))
          .with(
              "input-json",
              ANY.described(
                  "Any JSON value, instead of input; the task gets it as compact UTF-8 text"))
          .with(
              "options",
              mapOf(anyOf(List.of(TEXT, TEXTS))).and("maxProperties", TaskSubmission.MAX_OPTIONS));

  private static final Schema TASK =
      WORK.with("id", TEXT.and("maxLength", 128))
          .with(
              "kind",
              TEXT.and(
                      "enum",
                      List.of(
                          "run-component",
                          "network-coordination",
                          "manage-storage",
                          "host-virtual-machine"))
                  .withDefault("run-component"))
          .with("node", TEXT.described("The only node that may run the task, by name or id"))
          .required("id")
          .named("Task");

  private static final Schema RESIDENT =
      WORK.with("name", TEXT.and("maxLength", 63))
          .with("on", TEXT.described("all, sclerotia, zone=ZONE or node=NODE,..."))
          .with(
              "replace", BOOLEAN.withDefault(false).described("Replaces another rule of this name"))
          .required("name on component operation")
          .named("Resident");

  private static final Schema LINE =
      resource("LogLine", OBJECT.with("attempt", INTEGER).with("line", TEXT));

  private TaskOperations() {}

  static List<Operation> all() {
    return List.of(
        order(
                "/v1/tasks",
                "submitTask",
                "Submits a task; repeating the same id with the same body is idempotent")
            .parameter(TRACEPARENT)
            .query("wait", TEXT, WAIT)
            .takes(TASK)
            .answers(FleetSchemas.TASK),
        order("/v1/tasks/{task}/cancel", "cancelTask", "Cancels a task").answers(FleetSchemas.TASK),
        order("/v1/tasks/{task}/retry", "retryTask", "Runs a failed or cancelled task again")
            .answers(FleetSchemas.TASK),
        order(
                "/v1/nodes/{node}/move/{task}",
                "moveTask",
                "Restarts a task of a drained node elsewhere, if another node can run it")
            .answers(FleetSchemas.TASK),
        get(
                "/v1/tasks/{task}/log",
                "getTaskLog",
                "The log of a task; a stream of server-sent events when text/event-stream is accepted")
            .query("after", INTEGER, "Only lines after this index")
            .answers(Schema.feed(LINE))
            .streams("The events line, each a LogLine, then end")
            .fails(INVALID, NOT_FOUND),
        order(
                "/v1/residents",
                "addResident",
                "Adds a resident; repeating the same rule is idempotent")
            .takes(RESIDENT)
            .answers(FleetSchemas.RESIDENT),
        order(
                "/v1/residents/{resident}/remove",
                "removeResident",
                "Cancels a resident's tasks, and removes it when they have ended")
            .answers(FleetSchemas.RESIDENT));
  }
}
