package io.mycelium.fleet.routes;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.fleet.api.ApiError;
import io.mycelium.fleet.api.ApiRecord;
import io.mycelium.fleet.api.Field;
import io.mycelium.fleet.api.ListPage;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The route that returns the results of many items of a job at once. */
public final class JobResultsApi {
  /** The most items of one request. */
  public static final int MAX_ITEMS = 200;

  public static final Operation<Void, ListPage> LIST_RESULTS =
      new Group("jobs")
          .get(
              "/v1/jobs/{job}/results",
              "listJobResults",
              Body.list(JobResultFacts.class),
              "The results of some items, in the given order; a large answer ends early, so ask again for the rest")
          .with(
              Detail.query(
                  "items", String.class, "Up to 200 numbers of items, from 1, such as 1,2,7"),
              Detail.query("contents", boolean.class, "Adds output files of up to 64 KiB"))
          .fails(ApiError.INVALID, ApiError.NOT_FOUND, ApiError.UNAVAILABLE);

  /** An item, with its task if it has succeeded. */
  public record JobResultFacts(
      int number,
      String item,
      @Field(oneOf = "waiting running succeeded failed") String state,
      @Field("The task of an item that has succeeded, as getTask shows it") @Nullable JsonNode task,
      @Field("Output files, known by their digests; download any others singly")
          List<byte[]> contents)
      implements ApiRecord {}

  private JobResultsApi() {}
}
