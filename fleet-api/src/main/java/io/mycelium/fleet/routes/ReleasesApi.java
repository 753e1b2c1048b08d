package io.mycelium.fleet.routes;

import static io.mycelium.fleet.api.ApiError.INVALID;
import static io.mycelium.fleet.api.ApiError.NOT_FOUND;
import static io.mycelium.fleet.routes.Body.json;
import static io.mycelium.fleet.routes.Body.report;
import static io.mycelium.fleet.routes.Body.resource;
import static io.mycelium.fleet.routes.Detail.IDEMPOTENT;
import static io.mycelium.fleet.routes.Detail.path;
import static io.mycelium.fleet.routes.Detail.query;

import io.mycelium.fleet.api.Access;
import io.mycelium.fleet.api.ApiRecord;
import io.mycelium.fleet.api.Field;
import io.mycelium.fleet.api.PreheatOrder;
import io.mycelium.fleet.api.Protocol;
import io.mycelium.fleet.api.Report;
import io.mycelium.fleet.api.Resource;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The routes that publish releases and choose versions. */
public final class ReleasesApi {
  /** The size limit of a signed statement, the same as the release log's. */
  public static final int MAX_STATEMENT_BYTES = 192 << 10;

  private static final int MAX_ORDER_BYTES = 16 << 10;
  private static final Group API = new Group("releases");
  private static final Detail UPLOAD =
      path(
          "upload",
          String.class,
          "An id that the client chooses: 1 to 64 characters of a-z, 0-9 and hyphens");
  private static final Detail VERSION =
      path(
          "version",
          String.class,
          "An exact version; for a program's bundle of one platform, like 1.0.0-linux-x86-64");

  public static final Operation<Void, Report> LIST_WITNESSES =
      API.get(
          "/v1/witnesses",
          "listWitnesses",
          report(WitnessReportFacts.class, WitnessFacts.class),
          "The position up to which this node uses the release log, why it is waiting, and the heads that witnesses have signed");

  public static final Operation<byte[], Resource> APPEND_STATEMENT =
      API.order(
              "/v1/releases",
              "appendStatement",
              AppendedStatementFacts.class,
              "Appends a signed statement (publish, yank, delegate) to the release log")
          .takes(Body.BYTES, MAX_STATEMENT_BYTES);

  public static final Operation<byte[], Resource> UPLOAD_PART =
      API.order(
              "/v1/uploads/{upload}/parts/{offset}",
              "uploadPart",
              UploadFacts.class,
              "Writes a part of a bundle file on this node")
          .takes(Body.BYTES, Protocol.MAX_PART_BYTES)
          .with(
              UPLOAD,
              path(
                  "offset",
                  long.class,
                  "Where the part begins; at most the size of the upload so far"),
              IDEMPOTENT);

  public static final Operation<Void, Resource> DISCARD_UPLOAD =
      API.order(
              "/v1/uploads/{upload}/discard",
              "discardUpload",
              UploadFacts.class,
              "Deletes an upload")
          .with(UPLOAD, IDEMPOTENT);

  public static final Operation<Void, Resource> STORE_BUNDLE =
      API.order(
              "/v1/releases/{component}/{version}/store/{upload}",
              "storeBundle",
              BundleCopiesFacts.class,
              "Verifies an upload and stores it as the release's bundle; repeat it until the fact done is true")
          .with(VERSION, UPLOAD, IDEMPOTENT);

  public static final Operation<Void, Resource> COPY_BUNDLE =
      API.order(
              "/v1/releases/{component}/{version}/copy",
              "copyBundle",
              BundleCopiesFacts.class,
              "Gets the release's bundle onto this machine and another; repeat it until the fact done is true")
          .with(
              VERSION,
              query("machines", long.class, "1 for this machine only, or 2 (the default)"),
              IDEMPOTENT);

  public static final Operation<Void, byte[]> GET_CHUNK =
      API.get(
              "/v1/releases/{component}/{version}/chunks/{chunk}",
              "getChunk",
              Body.BYTES,
              "A chunk of a bundle that this node has; restricted bundles need the role admin")
          .needs(Access.OPERATOR)
          .with(VERSION, path("chunk", long.class, "The chunk's index, from 0"))
          .fails(INVALID, NOT_FOUND);

  public static final Operation<PolicyBody, Resource> SET_UPDATE_POLICY =
      API.order(
              "/v1/components/{component}/policy",
              "setUpdatePolicy",
              UpdateRulesFacts.class,
              "Sets a component's update policy: how far and when it is updated automatically")
          .takes(json(PolicyBody.class), MAX_ORDER_BYTES);

  public static final Operation<PinBody, Resource> PIN_VERSION =
      API.order(
              "/v1/components/{component}/pin",
              "pinVersion",
              UpdateRulesFacts.class,
              "Pins a component to a version")
          .takes(json(PinBody.class), MAX_ORDER_BYTES);

  public static final Operation<UnpinBody, Resource> UNPIN_VERSION =
      API.order(
              "/v1/components/{component}/unpin",
              "unpinVersion",
              UpdateRulesFacts.class,
              "Removes a pin")
          .takes(json(UnpinBody.class), MAX_ORDER_BYTES);

  public static final Operation<PreheatBody, Resource> PREHEAT_RELEASE =
      API.order(
              "/v1/components/{component}/preheat",
              "preheatRelease",
              PreheatFacts.class,
              "Downloads a release's bundle to nodes in each zone before a task needs it")
          .takes(json(PreheatBody.class), MAX_ORDER_BYTES);

  public static final Operation<Void, Resource> GET_ROLLOUT =
      API.get(
              "/v1/components/{component}/rollout",
              "getRollout",
              resource(RolloutFacts.class),
              "The last rollout of a component")
          .fails(INVALID, NOT_FOUND);

  public static final Operation<RolloutBody, Resource> START_ROLLOUT =
      API.order(
              "/v1/components/{component}/rollout",
              "startRollout",
              RolloutFacts.class,
              "Starts a rollout, or shows what it would affect")
          .takes(json(RolloutBody.class), MAX_ORDER_BYTES);

  public static final Operation<Void, Resource> ABORT_ROLLOUT =
      API.order(
          "/v1/components/{component}/rollout/abort",
          "abortRollout",
          RolloutFacts.class,
          "Aborts a rollout and rolls back");

  /** The index up to which a node uses the release log, and what it waits for. */
  public record WitnessReportFacts(long used, long verified, String waitsFor)
      implements ApiRecord {}

  /** The head that a witness has signed. */
  public record WitnessFacts(
      String witness, String kind, long index, String head, Instant at, byte[] signed)
      implements ApiRecord {}

  /** The position of a statement, and whether the node uses it yet. */
  public record AppendedStatementFacts(
      long index,
      boolean fresh,
      String head,
      boolean known,
      @Nullable String waitsFor,
      @Nullable String policy)
      implements ApiRecord {}

  /** The size of an upload, or its deletion. */
  public record UploadFacts(@Nullable Long bytes, @Nullable Boolean discarded)
      implements ApiRecord {}

  /** On how many machines a bundle is stored. */
  public record BundleCopiesFacts(boolean done, int machines, String state) implements ApiRecord {}

  /** A component's update policy and pins. */
  public record UpdateRulesFacts(
      String component,
      String policy,
      List<String> windows,
      String current,
      String pinned,
      List<String> pinnedNodes)
      implements ApiRecord {}

  /** The copies of a bundle that were ordered. */
  public record PreheatFacts(
      String component,
      String version,
      long bytes,
      String root,
      List<PreheatCopy> copies,
      List<String> shortages)
      implements ApiRecord {}

  /** One of these copies. */
  public record PreheatCopy(String instance, String zone, String state, String reason)
      implements ApiRecord {}

  /** A rollout, or the plan of one. */
  public sealed interface RolloutFacts extends ApiRecord {
    /** The stage of a rollout. */
    record Status(
        String from,
        String to,
        String stage,
        Instant since,
        String reason,
        List<String> canaries,
        List<String> proven,
        int failures,
        int errorBudget,
        List<String> evidence,
        List<String> stages)
        implements RolloutFacts {}

    /** The nodes and tasks that a rollout would affect. */
    record Plan(
        String component,
        String to,
        List<String> canaries,
        List<String> canaryTasks,
        List<String> nodes,
        List<String> instances,
        List<String> tasks,
        List<String> dependents,
        List<String> stages)
        implements RolloutFacts {}
  }

  /** Sets an update policy. */
  @Field(schema = "UpdatePolicyOrder")
  public record PolicyBody(
      @Field(required = true, oneOf = "manual patch minor always") String policy,
      @Field(max = 16, value = "Such as Mon-Fri 22:00-04:00 Europe/Berlin") List<String> windows,
      @Field(value = "The base version; by default the fleet's current one") String from)
      implements ApiRecord {}

  /** Pins a version. */
  @Field(schema = "PinOrder")
  public record PinBody(
      @Field(required = true) String version, @Field("On this node only") String node)
      implements ApiRecord {}

  /** Removes a pin. */
  @Field(schema = "UnpinOrder")
  public record UnpinBody(@Field("Removes the pin for this node") String node)
      implements ApiRecord {}

  /** Orders copies of a bundle. */
  @Field(schema = "PreheatOrder")
  public record PreheatBody(
      @Field(required = true) String version,
      @Field(max = 64, value = "In these zones only") List<String> zones,
      @Field(min = 1, max = PreheatOrder.MAX_COPIES, orElse = "1", value = "Nodes in each zone")
          int copies)
      implements ApiRecord {}

  /** Starts or plans a rollout; an empty duration means its default. */
  @Field(schema = "RolloutOrder")
  public record RolloutBody(
      @Field(required = true) String to,
      @Field(max = 64) List<String> canaries,
      @Field(orElse = "1") int canaryCount,
      @Field(orElse = "0") int errorBudget,
      @Field("How long to wait for a maintenance window, such as PT10M") String windowLimit,
      @Field("How long the canaries have to use the version, while a window is open, such as PT10M")
          String canaryLimit,
      @Field("How long the canaries are monitored, such as PT10M") String soak,
      @Field("How long all nodes are monitored, such as PT10M") String watch,
      @Field(orElse = "false") boolean plan)
      implements ApiRecord {}

  private ReleasesApi() {}
}
