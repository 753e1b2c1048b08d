package io.mycelium.fleet.routes;

import static io.mycelium.fleet.api.ApiError.INVALID;
import static io.mycelium.fleet.api.ApiError.NOT_FOUND;
import static io.mycelium.fleet.routes.Body.json;
import static io.mycelium.fleet.routes.Body.report;
import static io.mycelium.fleet.routes.Body.resource;
import static io.mycelium.fleet.routes.Body.text;
import static io.mycelium.fleet.routes.Detail.path;
import static io.mycelium.fleet.routes.Detail.query;

import io.mycelium.fleet.api.Access;
import io.mycelium.fleet.api.ApiRecord;
import io.mycelium.fleet.api.Field;
import io.mycelium.fleet.api.Readiness;
import io.mycelium.fleet.api.Report;
import io.mycelium.fleet.api.Resource;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The routes of one node: health, metrics, role, cache and memory. */
public final class NodesApi {
  private static final Group API = new Group("node");
  private static final Detail TARGET =
      query("target", String.class, "The id or name of the node that answers, instead of this one");
  private static final Detail WORK_ID =
      query(
          "id",
          String.class,
          "Up to 64 characters that the caller chooses; a request with the same parameters follows the same work");
  private static final Detail BUNDLE =
      path(
          "bundle",
          String.class,
          "Component and version like counter-1.0.0, or the bundle's root digest or a prefix of it");

  public static final Operation<Void, Live> GET_LIVENESS =
      API.get(
              "/health/live",
              "getLiveness",
              json(Live.class),
              "Liveness: whether the process responds")
          .needs(Access.PUBLIC);

  public static final Operation<Void, Readiness> GET_READINESS =
      API.get(
              "/health/ready",
              "getReadiness",
              json(Readiness.class),
              "Readiness: whether the node can serve requests; 503 with the reason if not")
          .needs(Access.PUBLIC)
          .with(new Detail.Status(503, "not ready, with the reason"));

  public static final Operation<Void, OpenApiDocument> GET_OPEN_API =
      API.get("/openapi.json", "getOpenApi", json(OpenApiDocument.class), "This OpenAPI document")
          .needs(Access.PUBLIC);

  public static final Operation<Void, String> GET_METRICS =
      API.get(
          "/metrics",
          "getMetrics",
          text("text/plain"),
          "The node's metrics in the Prometheus text format");

  public static final Operation<Void, Resource> DRAIN_NODE =
      API.order(
              "/v1/nodes/{node}/drain",
              "drainNode",
              DrainFacts.class,
              "Stops placing new tasks on a node, and tells the components that keep data; repeat the request to follow the work")
          .with(
              WORK_ID,
              query(
                  "move",
                  boolean.class,
                  "Whether to move the node's tasks and last copies of data away"),
              query(
                  "timeout",
                  long.class,
                  "The seconds for each declared move, for moving data and for until-empty; 300 by default"),
              query(
                  "until-empty",
                  boolean.class,
                  "Whether to wait until the node has no tasks, at most for the timeout. Without move, a last copy of data refuses the drain"),
              query(
                  "force",
                  boolean.class,
                  "Whether move and until-empty succeed although the node has the last copy of some data"),
              query(
                  "check",
                  boolean.class,
                  "Whether only to ask for last copies, also the unused components, and to change nothing"),
              Detail.IDEMPOTENT);

  public static final Operation<Void, Resource> RESUME_NODE =
      API.order(
              "/v1/nodes/{node}/resume",
              "resumeNode",
              DrainFacts.class,
              "Resumes placing tasks on a node, ends its drain, and tells the components that keep data")
          .with(WORK_ID, Detail.IDEMPOTENT);

  public static final Operation<Void, Resource> GET_LAST_COPIES =
      API.get(
              "/v1/nodes/{node}/last-copies",
              "getLastCopies",
              resource(LastCopiesFacts.class),
              "What no other running node of a fleet of several machines has: the authority's key, and bundles")
          .fails(INVALID);

  public static final Operation<Void, Report> LIST_ROLES =
      API.get(
          "/v1/roles",
          "listRoles",
          report(RoleReportFacts.class, NodeRoleFacts.class),
          "The role and readiness of every node, and the witnesses of the release log");

  public static final Operation<Void, Resource> GET_PROMOTION_READINESS =
      API.get(
              "/v1/nodes/{node}/readiness",
              "getPromotionReadiness",
              resource(NodeRoleFacts.class),
              "Whether a node is ready for promotion, or why not")
          .fails(INVALID, NOT_FOUND);

  public static final Operation<Void, Resource> PROMOTE_NODE =
      API.order(
              "/v1/nodes/{node}/promote",
              "promoteNode",
              NodeRoleFacts.class,
              "Starts to make a node a sclerotium; its readiness shows the outcome")
          .with(
              query(
                  "replace",
                  String.class,
                  "The sclerotium that gives up the role; by default the fleet chooses"),
              query(
                  "dedicated",
                  boolean.class,
                  "Whether the node takes the role back after each loss"));

  public static final Operation<Void, Resource> DEMOTE_NODE =
      API.order(
          "/v1/nodes/{node}/demote",
          "demoteNode",
          NodeRoleFacts.class,
          "Starts to make a sclerotium a rhizomorph; its readiness shows the outcome");

  public static final Operation<Void, Report> GET_CACHE =
      API.get(
              "/v1/cache",
              "getCache",
              report(CacheReportFacts.class, CachedBundleFacts.class),
              "The bundles on the disk of this node")
          .with(TARGET);

  public static final Operation<Void, Report> PLAN_CACHE =
      API.get(
              "/v1/cache/plan",
              "planCache",
              report(CachePlanFacts.class, CachedBundleFacts.class),
              "The bundles that this node would evict, in order, and why the others are kept")
          .with(
              query(
                  "need",
                  long.class,
                  "Plans space for a new bundle of this many bytes; 0 for none"),
              query(
                  "component",
                  String.class,
                  "Plans space for a bundle of this component, with the size of its newest release unless need is given"),
              TARGET)
          .fails(INVALID);

  public static final Operation<Void, Resource> PIN_BUNDLE =
      API.order(
              "/v1/cache/{bundle}/pin",
              "pinBundle",
              CachedBundleFacts.class,
              "Pins a bundle in this node's cache")
          .with(BUNDLE, TARGET);

  public static final Operation<Void, Resource> UNPIN_BUNDLE =
      API.order(
              "/v1/cache/{bundle}/unpin",
              "unpinBundle",
              CachedBundleFacts.class,
              "Unpins a bundle in this node's cache")
          .with(BUNDLE, TARGET);

  public static final Operation<Void, Resource> REMOVE_BUNDLE =
      API.order(
              "/v1/cache/{bundle}/remove",
              "removeBundle",
              CachedBundleFacts.class,
              "Deletes a bundle of this node that is not loaded, pinned or being fetched")
          .with(
              BUNDLE,
              query(
                  "force",
                  boolean.class,
                  "Whether to ignore the retention rules, including min-copies"),
              TARGET);

  public static final Operation<Void, Report> GET_MEMORY =
      API.get(
              "/v1/memory",
              "getMemory",
              report(MemoryReportFacts.class, SlotMemoryFacts.class),
              "The memory that components use on this node")
          .with(TARGET);

  public static final Operation<Void, Resource> MEASURE_HEAP =
      API.order(
              "/v1/memory/measure",
              "measureHeap",
              HeapMeasurementFacts.class,
              "Measures the heap that each slot of this node retains")
          .with(TARGET);

  /** The process responds. */
  public record Live(@Field(required = true) boolean live) implements ApiRecord {}

  /** An OpenAPI document. */
  public record OpenApiDocument(
      @Field(required = true) String openapi,
      @Field(required = true) Map<String, Object> info,
      @Field(required = true) Map<String, Object> paths,
      @Field(required = true) Map<String, Object> components)
      implements ApiRecord {}

  /** Whether a node takes no new tasks. */
  public record DrainFacts(String node, boolean drained, @Nullable DrainWork work)
      implements ApiRecord {}

  /** The key and the bundles that only one node has. */
  public record LastCopiesFacts(boolean authorityKey, List<String> bundles, long files)
      implements ApiRecord {}

  /** The sclerotia and witnesses of the fleet. */
  public record RoleReportFacts(
      int sclerotiaWanted, List<String> witnesses, boolean witnessMajorityRuns)
      implements ApiRecord {}

  /** A node's role, and its readiness for promotion. */
  public record NodeRoleFacts(
      String node,
      String kind,
      long term,
      boolean ready,
      String reason,
      boolean witness,
      String preference,
      String change,
      String lastFailure)
      implements ApiRecord {}

  /** The size of a node's cache. */
  public record CacheReportFacts(
      String node,
      long contentBytes,
      long diskBytes,
      long sharedBytes,
      long duplicateBytes,
      long fileBytes,
      long setAsideBytes,
      long limitBytes)
      implements ApiRecord {}

  /** Whether a new bundle would fit into the cache. */
  public record CachePlanFacts(
      String node,
      @Nullable String component,
      long comingBytes,
      long shortBytes,
      long shortBundles,
      boolean fits)
      implements ApiRecord {}

  /** A bundle in the cache. */
  public sealed interface CachedBundleFacts extends ApiRecord {
    /** The bundle's state, and why it is kept; only a plan has a verdict. */
    record Listed(
        @Nullable String verdict,
        String bundle,
        long bytes,
        String state,
        boolean pinned,
        Instant since,
        Instant lastUsed,
        @Nullable Instant retentionEnds,
        String reason,
        String why,
        String root)
        implements CachedBundleFacts {}

    /** The result of a pin or a removal. */
    record Changed(String bundle, String root, @Nullable Boolean pinned, @Nullable Long freedBytes)
        implements CachedBundleFacts {}
  }

  /** The memory of all components on a node. */
  public record MemoryReportFacts(
      String node,
      long usedBytes,
      long idleBytes,
      long leakedBytes,
      long targetBytes,
      long softLimitBytes,
      long hardLimitBytes,
      long evictions,
      long evictionsRegretted,
      long idleUnloadsRegretted)
      implements ApiRecord {}

  /** The memory of one slot, with the parts that were measured. */
  public record SlotMemoryFacts(
      String component,
      long generation,
      String version,
      String state,
      int users,
      long bytes,
      @Nullable Long classes,
      @Nullable Long heap,
      @Nullable Long arenas,
      @Nullable Long threads,
      @Nullable Long processes,
      @Nullable Long programs,
      List<SlotFigure> figures)
      implements ApiRecord {}

  /** One part of a slot's memory, and how exactly it is known. */
  public record SlotFigure(String part, long bytes, String method, String error)
      implements ApiRecord {}

  /** The heap that all slots retain. */
  public record HeapMeasurementFacts(int slots, long heapBytes) implements ApiRecord {}

  private NodesApi() {}
}
