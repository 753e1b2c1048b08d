package io.mycelium.node.api.openapi;

import static io.mycelium.node.api.openapi.Schema.BASE64;
import static io.mycelium.node.api.openapi.Schema.BODY;
import static io.mycelium.node.api.openapi.Schema.BOOLEAN;
import static io.mycelium.node.api.openapi.Schema.INTEGER;
import static io.mycelium.node.api.openapi.Schema.OBJECT;
import static io.mycelium.node.api.openapi.Schema.TEXT;
import static io.mycelium.node.api.openapi.Schema.TEXTS;
import static io.mycelium.node.api.openapi.Schema.TIME;
import static io.mycelium.node.api.openapi.Schema.anyOf;
import static io.mycelium.node.api.openapi.Schema.listOf;
import static io.mycelium.node.api.openapi.Schema.mapOf;
import static io.mycelium.node.api.openapi.Schema.report;
import static io.mycelium.node.api.openapi.Schema.resource;

import java.util.List;

/** The schemas of components, the release log, updates and rollouts. */
final class ReleaseSchemas {
  static final Schema COMPONENT =
      resource(
          "Component",
          OBJECT
              .with("component latest", TEXT)
              .with("releases instances", INTEGER)
              .with("versions bounds nodes needs unresolved", TEXTS)
              .with("operations", mapOf(OBJECT.with("description inputs", TEXT)))
              .with("settings", mapOf(TEXT)));

  static final Schema RELEASE =
      resource(
          "Release",
          OBJECT
              .with("release component publisher state reason root envelope main api", TEXT)
              .with("retention isolation", TEXT)
              .with("index size chunks memory-bytes withdrawn-at", INTEGER)
              .with("time withdrawn-time", TIME)
              .with("signers withdrawn-by permissions", TEXTS)
              .with("operations", mapOf(TEXT)));

  static final Schema STATEMENT =
      resource(
          "Statement",
          OBJECT
              .with(
                  "statement",
                  anyOf(List.of(INTEGER, BASE64))
                      .described("Its index; with after, the signed bytes"))
              .with("time", TIME)
              .with("signers", TEXTS)
              .with("says", TEXT));

  static final Schema KEY =
      resource(
          "Key",
          OBJECT
              .with("key role signs", TEXT)
              .with("root-version threshold revoked-at", INTEGER)
              .with("public", BASE64));

  static final Schema UPDATE =
      resource(
          "Update",
          OBJECT
              .with("update component node from to decision reason", TEXT)
              .with("loaded", BOOLEAN)
              .with("evidence", TEXTS));

  static final Schema WITNESSES =
      report(
          "WitnessReport",
          OBJECT.with("used verified", INTEGER).with("waits-for", TEXT),
          resource(
              "Witness",
              OBJECT
                  .with("witness kind head", TEXT)
                  .with("index", INTEGER)
                  .with("at", TIME)
                  .with("signed", BASE64)));

  static final Schema APPENDED =
      resource(
          "AppendedStatement",
          OBJECT
              .with("index", INTEGER)
              .with("fresh known", BOOLEAN)
              .with("head waits-for policy", TEXT));

  static final Schema RULES =
      resource(
          "UpdateRules",
          OBJECT.with("component policy current pinned", TEXT).with("windows pinned-nodes", TEXTS));

  static final Schema PREHEAT =
      resource(
          "Preheat",
          OBJECT
              .with("component version root", TEXT)
              .with("bytes", INTEGER)
              .with("copies", listOf(OBJECT.with("instance zone state reason", TEXT)))
              .with("shortages", TEXTS));

  /** A rollout, or the plan of one. */
  static final Schema ROLLOUT =
      resource(
          "Rollout",
          OBJECT
              .with("component from to stage reason", TEXT)
              .with("since", TIME)
              .with("failures error-budget", INTEGER)
              .with("canaries proven evidence stages", TEXTS)
              .with("canary-tasks nodes instances tasks dependents", TEXTS));

  static final Schema UPLOAD =
      resource("Upload", OBJECT.with("bytes", INTEGER).with("discarded", BOOLEAN));

  static final Schema COPIES =
      resource(
          "BundleCopies",
          OBJECT.with("done", BOOLEAN).with("machines", INTEGER).with("state", TEXT));

  static final Schema POLICY_ORDER =
      BODY.with("policy", TEXT.and("enum", List.of("manual", "patch", "minor", "always")))
          .with(
              "windows",
              TEXTS.and("maxItems", 16).described("Such as Mon-Fri 22:00-04:00 Europe/Berlin"))
          .with("from", TEXT.described("The base version; by default the fleet's current one"))
          .required("policy")
          .named("UpdatePolicyOrder");

  static final Schema PIN_ORDER =
      BODY.with("version", TEXT)
          .with("node", TEXT.described("On this node only"))
          .required("version")
          .named("PinOrder");

  static final Schema UNPIN_ORDER =
      BODY.with("node", TEXT.described("Removes the pin for this node")).named("UnpinOrder");

  static final Schema PREHEAT_ORDER =
      BODY.with("version", TEXT)
          .with("zones", TEXTS.and("maxItems", 64).described("In these zones only"))
          .with("copies", INTEGER.between(1, 64).withDefault(1).described("Nodes in each zone"))
          .required("version")
          .named("PreheatOrder");

  static final Schema ROLLOUT_ORDER =
      BODY.with("to", TEXT)
          .with("canaries", TEXTS.and("maxItems", 64))
          .with("canary-count", INTEGER.withDefault(1))
          .with("error-budget", INTEGER.withDefault(0))
          .with("window-limit", duration("to wait for a maintenance window"))
          .with(
              "canary-limit",
              duration("the canaries have to use the version, while a window is open"))
          .with("soak", duration("the canaries are monitored"))
          .with("watch", duration("all nodes are monitored"))
          .with("plan", BOOLEAN.withDefault(false))
          .required("to")
          .named("RolloutOrder");

  private ReleaseSchemas() {}

  private static Schema duration(String what) {
    return TEXT.described("How long " + what + ", such as PT10M");
  }
}
