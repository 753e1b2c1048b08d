package io.mycelium.node.api.openapi;

import static io.mycelium.node.api.openapi.Schema.BASE64;
import static io.mycelium.node.api.openapi.Schema.BOOLEAN;
import static io.mycelium.node.api.openapi.Schema.INTEGER;
import static io.mycelium.node.api.openapi.Schema.NUMBER;
import static io.mycelium.node.api.openapi.Schema.OBJECT;
import static io.mycelium.node.api.openapi.Schema.TEXT;
import static io.mycelium.node.api.openapi.Schema.TEXTS;
import static io.mycelium.node.api.openapi.Schema.TIME;
import static io.mycelium.node.api.openapi.Schema.anyOf;
import static io.mycelium.node.api.openapi.Schema.listOf;
import static io.mycelium.node.api.openapi.Schema.mapOf;
import static io.mycelium.node.api.openapi.Schema.resource;
import static io.mycelium.node.api.openapi.Schema.words;

import io.mycelium.actors.task.TaskReply;
import io.mycelium.distribution.download.Swarm;
import java.util.List;

/** The schemas of nodes, instances, downloads, tasks and residents. */
final class FleetSchemas {
  static final Schema TASK_STATE = words(TaskReply.Phase.values()).named("TaskState");

  static final Schema SOURCE_BYTES =
      OBJECT.with("link", TEXT).with("bytes", INTEGER).named("SourceBytes");

  static final Schema NODE =
      resource(
          "Node",
          OBJECT
              .with("node name kind state zone address version known-from holdings as-source", TEXT)
              .with("incarnation term processors data-port releases-verified complaints", INTEGER)
              .with("memory-free-bytes memory-total-bytes disk-free-bytes", INTEGER)
              .with(
                  "instances",
                  anyOf(List.of(INTEGER, TEXT)).described("Their number, or ? if it is unknown"))
              .with("cpu-idle honesty", NUMBER)
              .with("drained removed", BOOLEAN)
              .with("created quarantined-until", TIME)
              .with("components capabilities", TEXTS)
              .with("missing-capabilities", listOf(OBJECT.with("capability remedy", TEXT))));

  private static final Schema DOWNLOAD =
      OBJECT
          .with(
              "done-bytes bytes bytes-per-second duplicate-bytes peers sources efficiency", INTEGER)
          .with("from", mapOf(SOURCE_BYTES))
          .named("Download");

  private static final Schema BUNDLE =
      OBJECT
          .with("version state root detail", TEXT)
          .with("failures", INTEGER)
          .with("retry-at", TIME)
          .with("yanked", BOOLEAN)
          .with("download", DOWNLOAD)
          .named("InstanceBundle");

  private static final Schema DEFERRAL =
      OBJECT.with("to", TEXT).with("since until at-most-until", TIME).with("answers", INTEGER);

  private static final Schema SLOT =
      OBJECT
          .with("version state detail isolation isolation-reason", TEXT)
          .with("generation memory-bytes log-index", INTEGER)
          .with("deferred", DEFERRAL)
          .with("holders", TEXTS)
          .named("Slot");

  private static final Schema CONDUCT =
      OBJECT.with("version isolation evidence", TEXT).with("strikes deaths", INTEGER);

  static final Schema INSTANCE =
      resource(
          "Instance",
          OBJECT
              .with("instance node component version bundle slot", TEXT)
              .with("generation leases leaked incarnation lost-incarnation waiting", INTEGER)
              .with("at-home", BOOLEAN)
              .with("created", TIME)
              .with("settings", mapOf(TEXT))
              .with("bundles", listOf(BUNDLE))
              .with("slots", listOf(SLOT))
              .with("conduct", listOf(CONDUCT)));

  static final Schema SWARM =
      resource(
          "Swarm",
          OBJECT
              .with("swarm", TEXT)
              .with("state", words(Swarm.State.values()))
              .with("progress efficiency", TEXT.described("A percentage such as 80 %"))
              .with("bytes from-peers from-sources bytes-per-second elapsed-ms", INTEGER)
              .with("duplicate-bytes resumed-bytes reused-bytes", INTEGER)
              .with("links", mapOf(INTEGER))
              .with(
                  "sources",
                  mapOf(OBJECT.with("link trouble", TEXT).with("bytes chunks busy-ms", INTEGER)))
              .with("wrong", TEXTS));

  static final Schema TASK =
      resource(
          "TaskStatus",
          OBJECT
              .with("task kind node reason component operation input time-limit result", TEXT)
              .with("state", TASK_STATE)
              .with("attempt", INTEGER)
              .with("progress", NUMBER.between(0, 1))
              .with("submitted", TIME)
              .with("loads requires not-on", TEXTS)
              .with("why-not", mapOf(TEXT).described("Why each node does not take a waiting task"))
              .with("result-base64", BASE64));

  static final Schema RESIDENT =
      resource(
          "ResidentStatus",
          OBJECT
              .with("resident component on state reason versions operation input", TEXT)
              .with("running wanted", INTEGER)
              .with("requires nodes", TEXTS)
              .with(
                  "tasks",
                  listOf(
                      OBJECT
                          .with("node state task version reason", TEXT)
                          .with("failures", INTEGER))));

  private FleetSchemas() {}
}
