package io.mycelium.node.api.openapi;

import static io.mycelium.fleet.api.ApiError.INVALID;
import static io.mycelium.fleet.api.ApiError.NOT_FOUND;
import static io.mycelium.node.api.openapi.Operation.get;
import static io.mycelium.node.api.openapi.Operation.order;
import static io.mycelium.node.api.openapi.Schema.BOOLEAN;
import static io.mycelium.node.api.openapi.Schema.INTEGER;
import static io.mycelium.node.api.openapi.Schema.OBJECT;
import static io.mycelium.node.api.openapi.Schema.TEXT;
import static io.mycelium.node.api.openapi.Schema.TEXTS;
import static io.mycelium.node.api.openapi.Schema.TIME;
import static io.mycelium.node.api.openapi.Schema.listOf;
import static io.mycelium.node.api.openapi.Schema.report;
import static io.mycelium.node.api.openapi.Schema.resource;

import io.mycelium.fleet.api.Readiness;
import io.mycelium.node.api.openapi.Operation.Parameter;
import java.util.List;

/** The operations on one node: health, metrics, role, cache and memory. */
final class NodeOperations {
  private static final Parameter TARGET =
      new Parameter(
          "query", "target", TEXT, "The id or name of the node that answers, instead of this one");

  private static final Parameter BUNDLE =
      new Parameter(
          "path",
          "bundle",
          TEXT,
          "Component and version like counter-1.0.0, or the bundle's root digest or a prefix of it");

  private static final Schema DRAIN =
      resource("Drain", OBJECT.with("node", TEXT).with("drained", BOOLEAN));

  private static final Schema ROLE =
      resource(
          "NodeRole",
          OBJECT
              .with("node kind reason preference change last-failure", TEXT)
              .with("term", INTEGER)
              .with("ready witness", BOOLEAN));

  private static final Schema ROLES =
      report(
          "RoleReport",
          OBJECT
              .with("sclerotia-wanted", INTEGER)
              .with("witnesses", TEXTS)
              .with("witness-majority-runs", BOOLEAN),
          ROLE);

  private static final Schema CACHED =
      resource(
          "CachedBundle",
          OBJECT
              .with("bundle root state reason why verdict", TEXT)
              .with("bytes freed-bytes", INTEGER)
              .with("pinned", BOOLEAN)
              .with("since last-used retention-ends", TIME));

  private static final Schema CACHE =
      report(
          "CacheReport",
          OBJECT
              .with("node", TEXT)
              .with("content-bytes disk-bytes shared-bytes duplicate-bytes", INTEGER)
              .with("file-bytes set-aside-bytes limit-bytes", INTEGER),
          CACHED);

  private static final Schema PLAN =
      report(
          "CachePlan",
          OBJECT
              .with("node component", TEXT)
              .with("coming-bytes short-bytes short-bundles", INTEGER)
              .with("fits", BOOLEAN),
          CACHED);

  private static final Schema SLOT =
      resource(
          "SlotMemory",
          OBJECT
              .with("component version state", TEXT)
              .with("generation users bytes", INTEGER)
              .with("classes heap arenas threads processes programs", INTEGER)
              .with(
                  "figures",
                  listOf(OBJECT.with("part method error", TEXT).with("bytes", INTEGER))));

  static final Schema MEMORY =
      report(
          "MemoryReport",
          OBJECT
              .with("node", TEXT)
              .with("used-bytes idle-bytes leaked-bytes", INTEGER)
              .with("target-bytes soft-limit-bytes hard-limit-bytes", INTEGER)
              .with("evictions evictions-regretted idle-unloads-regretted", INTEGER),
          SLOT);

  private static final Schema MEASURED =
      resource("HeapMeasurement", OBJECT.with("slots heap-bytes", INTEGER));

  private NodeOperations() {}

  static List<Operation> all() {
    return List.of(
        get("/health/live", "getLiveness", "Liveness: whether the process responds")
            .answers(OBJECT.with("live", BOOLEAN).required("live").named("Live")),
        get(
                "/health/ready",
                "getReadiness",
                "Readiness: whether the node can serve requests; 503 with the reason if not")
            .answers(Schema.of(Readiness.class))
            .status(503, "not ready, with the reason"),
        get("/openapi.json", "getOpenApi", "This OpenAPI document")
            .answers(
                OBJECT
                    .with("openapi", TEXT)
                    .with("info paths components", OBJECT)
                    .required("openapi info paths components")),
        get("/metrics", "getMetrics", "The node's metrics in the Prometheus text format")
            .answers("text/plain", TEXT),
        order("/v1/nodes/{node}/drain", "drainNode", "Stops placing new tasks on a node")
            .answers(DRAIN),
        order("/v1/nodes/{node}/resume", "resumeNode", "Resumes placing tasks on a node")
            .answers(DRAIN),
        get(
                "/v1/nodes/{node}/last-copies",
                "getLastCopies",
                "What no other running node of a fleet of several machines has: the authority's key, and bundles")
            .answers(
                resource(
                    "LastCopies", OBJECT.with("authority-key", BOOLEAN).with("bundles", TEXTS)))
            .fails(INVALID),
        get(
                "/v1/roles",
                "listRoles",
                "The role and readiness of every node, and the witnesses of the release log")
            .answers(ROLES),
        get(
                "/v1/nodes/{node}/readiness",
                "getPromotionReadiness",
                "Whether a node is ready for promotion, or why not")
            .answers(ROLE)
            .fails(INVALID, NOT_FOUND),
        order(
                "/v1/nodes/{node}/promote",
                "promoteNode",
                "Starts to make a node a sclerotium; its readiness shows the outcome")
            .query(
                "replace",
                TEXT,
                "The sclerotium that gives up the role; by default the fleet chooses")
            .query("dedicated", BOOLEAN, "Whether the node takes the role back after each loss")
            .answers(ROLE),
        order(
                "/v1/nodes/{node}/demote",
                "demoteNode",
                "Starts to make a sclerotium a rhizomorph; its readiness shows the outcome")
            .answers(ROLE),
        get("/v1/cache", "getCache", "The bundles on the disk of this node")
            .parameter(TARGET)
            .answers(CACHE),
        get(
                "/v1/cache/plan",
                "planCache",
                "The bundles that this node would evict, in order, and why the others are kept")
            .query("need", INTEGER, "Plans space for a new bundle of this many bytes; 0 for none")
            .query(
                "component",
                TEXT,
                "Plans space for a bundle of this component, with the size of its newest release unless need is given")
            .parameter(TARGET)
            .answers(PLAN)
            .fails(INVALID),
        order("/v1/cache/{bundle}/pin", "pinBundle", "Pins a bundle in this node's cache")
            .parameter(BUNDLE)
            .parameter(TARGET)
            .answers(CACHED),
        order("/v1/cache/{bundle}/unpin", "unpinBundle", "Unpins a bundle in this node's cache")
            .parameter(BUNDLE)
            .parameter(TARGET)
            .answers(CACHED),
        order(
                "/v1/cache/{bundle}/remove",
                "removeBundle",
                "Deletes a bundle of this node that is not loaded, pinned or being fetched")
            .parameter(BUNDLE)
            .query("force", BOOLEAN, "Whether to ignore the retention rules, including min-copies")
            .parameter(TARGET)
            .answers(CACHED),
        get("/v1/memory", "getMemory", "The memory that components use on this node")
            .parameter(TARGET)
            .answers(MEMORY),
        order(
                "/v1/memory/measure",
                "measureHeap",
                "Measures the heap that each slot of this node retains")
            .parameter(TARGET)
            .answers(MEASURED));
  }
}
