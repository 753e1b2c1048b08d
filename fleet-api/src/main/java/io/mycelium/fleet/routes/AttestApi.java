package io.mycelium.fleet.routes;

import static io.mycelium.fleet.routes.Body.json;
import static io.mycelium.fleet.routes.Detail.path;
import static io.mycelium.fleet.routes.Detail.query;

import io.mycelium.fleet.api.ApiError;
import io.mycelium.fleet.api.ApiRecord;
import io.mycelium.fleet.api.Field;
import java.util.List;

/** The routes that sign the history of one result. */
public final class AttestApi {
  public static final Operation<Void, Attested> ATTEST_FILE =
      attest("files/{digest}", "attestFile", "The signed history of a file")
          .with(path("digest", String.class, "Its whole SHA-256"));

  public static final Operation<Void, Attested> ATTEST_TASK =
      attest("tasks/{task}", "attestTask", "The signed history of the outputs of a task or a run")
          .with(path("task", String.class, "Its whole id"));

  /** A proof, and remarks for its maker that are no part of it. */
  public record Attested(
      @Field("A DSSE envelope with an in-toto statement") Object proof, List<String> notes)
      implements ApiRecord {}

  private AttestApi() {}

  private static Operation<Void, Attested> attest(String path, String id, String summary) {
    return new Group("audit")
        .get("/v1/audit/attestations/" + path, id, json(Attested.class), summary)
        .with(
            query("no-arguments", boolean.class, "Whether the arguments of steps are left out"),
            query(
                "stop-at-uploads",
                boolean.class,
                "Whether an uploaded file is a first input, even if a task made equal content"),
            new Detail.Stream("The events progress, then result or error"))
        .fails(ApiError.INVALID, ApiError.CONFLICT);
  }
}
