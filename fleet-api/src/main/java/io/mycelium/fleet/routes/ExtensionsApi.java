package io.mycelium.fleet.routes;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.fleet.api.ApiError;
import io.mycelium.fleet.api.ApiRecord;
import io.mycelium.fleet.api.Field;
import io.mycelium.fleet.api.ListPage;

/** The routes for the commands and tables that components declare. */
public final class ExtensionsApi {
  private static final Group API = new Group("extensions");

  public static final Operation<Void, ListPage> LIST_EXTENSIONS =
      API.get(
              "/v1/extensions",
              "listExtensions",
              Body.list(ExtensionFacts.class),
              "The commands, tables and residents that the published components declare")
          .with(
              Detail.query(
                  "bundled",
                  boolean.class,
                  "Also those of the installation's unpublished components"))
          .fails(ApiError.INVALID);

  public static final Operation<Void, ListPage> LIST_ROWS =
      API.get(
              "/v1/components/{component}/tables/{table}",
              "listRows",
              Body.json(ListPage.class),
              "The rows of a declared table, read without loading the component")
          .with(
              Detail.query("all", boolean.class, "For tasks: also those that have ended"),
              Detail.query(
                  "row",
                  String.class,
                  "Only the rows of this name, in any case, or the task of this id, even if it has ended"),
              Detail.query("order", String.class, "For tasks: oldest (the default) or newest"),
              Detail.query(
                  "limit", long.class, "The maximum number of items in a page, 1 to 10000"),
              Detail.query("cursor", String.class, "The field next of the page before"))
          .fails(ApiError.INVALID, ApiError.NOT_FOUND);

  /** The extension that is in force for a component. */
  public record ExtensionFacts(
      String component,
      @Field("The first word of its commands") String verb,
      @Field("Whether the installation carries an extension of this component") boolean bundled,
      @Field(value = "As the manifest declares it", of = Object.class) JsonNode extension)
      implements ApiRecord {}

  private ExtensionsApi() {}
}
