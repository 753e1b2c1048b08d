package io.mycelium.fleet.routes;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.fleet.api.ApiError;
import io.mycelium.fleet.api.ApiRecord;
import io.mycelium.fleet.api.Field;
import io.mycelium.fleet.api.ListPage;
import io.mycelium.fleet.api.Times;
import java.util.List;

/**
 * The routes that treat the fleet's services, residents, schedules, update policies and settings as
 * one file.
 */
public final class FleetFileApi {
  /** The size limit of a file. */
  public static final int MAX_BYTES = 16 << 20;

  public static final int MAX_SERVICES = 256;
  public static final int MAX_RESIDENTS = 256;
  public static final int MAX_SCHEDULES = 1_000;
  public static final int MAX_SETTINGS = 4_096;
  public static final int MAX_WEBHOOKS = 32;

  private static final Group API = new Group("fleet-file");
  private static final Detail PRUNE =
      Detail.query("prune", boolean.class, "Removes the entries that the file lacks");

  public static final Operation<Void, FleetFile> EXPORT_FLEET =
      API.get(
              "/v1/fleet-file",
              "exportFleetFile",
              Body.json(FleetFile.class),
              "The file that describes the fleet")
          .with(Detail.query("at", Times.class, "A past time; by default the present"))
          .fails(ApiError.INVALID, ApiError.UNAVAILABLE);

  public static final Operation<Void, JsonNode> GET_SCHEMA =
      API.get(
          "/v1/fleet-file/schema",
          "getFleetFileSchema",
          Body.json(JsonNode.class),
          "The JSON schema of the file, for editors");

  public static final Operation<FleetFile, ListPage> DIFF_FLEET =
      API.post(
              "/v1/fleet-file/diff",
              "diffFleetFile",
              Body.list(FleetChangeFacts.class),
              "The changes that a file would make, and its refused entries")
          .takes(Body.json(FleetFile.class), MAX_BYTES)
          .with(PRUNE, Detail.IDEMPOTENT)
          .fails(ApiError.INVALID, ApiError.UNAVAILABLE);

  public static final Operation<FleetFile, ListPage> APPLY_FLEET =
      API.post(
              "/v1/fleet-file/apply",
              "applyFleetFile",
              Body.list(FleetChangeFacts.class),
              "Makes the changes of a file, or none if an entry is refused")
          .takes(Body.json(FleetFile.class), MAX_BYTES)
          .with(PRUNE, Detail.IDEMPOTENT)
          .fails(ApiError.INVALID, ApiError.CONFLICT, ApiError.UNAVAILABLE);

  private FleetFileApi() {}

  /** One entry in which the file and the fleet differ. */
  public record FleetChangeFacts(
      String section,
      @Field("The entry's name; for a setting, KEY on NODES") String entry,
      @Field(oneOf = "add change remove keep refuse") String action,
      @Field("The fields that differ, or the reason to keep or refuse the entry")
          List<String> details)
      implements ApiRecord {}
}
