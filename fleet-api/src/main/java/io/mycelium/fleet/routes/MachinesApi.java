package io.mycelium.fleet.routes;

import static io.mycelium.fleet.api.ApiError.CONFLICT;
import static io.mycelium.fleet.api.ApiError.INVALID;
import static io.mycelium.fleet.api.ApiError.NOT_FOUND;
import static io.mycelium.fleet.api.ApiError.UNAVAILABLE;
import static io.mycelium.fleet.routes.Body.json;
import static io.mycelium.fleet.routes.Body.list;
import static io.mycelium.fleet.routes.Body.resource;

import io.mycelium.fleet.api.Access;
import io.mycelium.fleet.api.ApiRecord;
import io.mycelium.fleet.api.Field;
import io.mycelium.fleet.api.ListPage;
import io.mycelium.fleet.api.Resource;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * The routes of join tokens. Those that only machines call are declared beside their signed
 * messages.
 */
public final class MachinesApi {
  /** The size limit of a request of this group. */
  public static final int MAX_BYTES = 16 << 10;

  public static final Group API = new Group("machines");

  public static final Operation<Void, ListPage> LIST_JOIN_TOKENS =
      API.get(
              "/v1/join-tokens",
              "listJoinTokens",
              list(JoinTokenFacts.class),
              "Lists the join tokens, without their secrets")
          .needs(Access.ADMIN)
          .fails(CONFLICT, UNAVAILABLE);

  public static final Operation<JoinTokenOrder, Resource> CREATE_JOIN_TOKEN =
      API.post(
              "/v1/join-tokens",
              "createJoinToken",
              resource(JoinTokenFacts.class),
              "Creates a join token; the fact token is shown only here")
          .needs(Access.ADMIN)
          .takes(json(JoinTokenOrder.class), MAX_BYTES)
          .fails(INVALID, CONFLICT, UNAVAILABLE);

  public static final Operation<Void, Resource> REVOKE_JOIN_TOKEN =
      API.post(
              "/v1/join-tokens/{id}/revoke",
              "revokeJoinToken",
              resource(JoinTokenFacts.class),
              "Deletes a join token")
          .needs(Access.ADMIN)
          .fails(NOT_FOUND, CONFLICT, UNAVAILABLE);

  /** Asks for a join token. */
  public record JoinTokenOrder(
      @Field(name = "ttlSeconds", min = 1, max = 31_536_000, orElse = "86400") long ttlSeconds,
      @Field(min = 1, max = 1_024, orElse = "1") int uses,
      String zone,
      @Field("Whether its machines receive the authority's key") boolean authority,
      @Field("Whether it admits only workers") @Nullable Boolean worker,
      @Field("Whether it admits only workers, which the fleet may make members")
          @Nullable Boolean promotable,
      @Field(
              value =
                  "Admits only ephemeral workers, which are removed when they have been lost for this time",
              min = 10,
              max = 31_536_000)
          @Nullable Long forgetAfterSeconds)
      implements ApiRecord {

    /** Whether the token admits only workers. */
    public boolean forWorkers() {
      return Boolean.TRUE.equals(worker)
          || Boolean.TRUE.equals(promotable)
          || forgetAfterSeconds != null;
    }
  }

  /** A join token. */
  public record JoinTokenFacts(
      @Field("Only in the answer that creates it") @Nullable String token,
      String id,
      Instant expires,
      int uses,
      int used,
      String zone,
      boolean authority,
      boolean worker,
      boolean promotable,
      String creator,
      @Field("Only if its workers are ephemeral") @Nullable Long forgetAfterSeconds)
      implements ApiRecord {}

  private MachinesApi() {}
}
