package io.mycelium.node.join;

import static io.mycelium.fleet.api.ApiError.CONFLICT;
import static io.mycelium.fleet.api.ApiError.FORBIDDEN;
import static io.mycelium.fleet.api.ApiError.INVALID;
import static io.mycelium.fleet.api.ApiError.NOT_FOUND;
import static io.mycelium.fleet.api.ApiError.OVERLOADED;
import static io.mycelium.fleet.api.ApiError.UNAVAILABLE;
import static io.mycelium.node.api.openapi.Operation.get;
import static io.mycelium.node.api.openapi.Operation.post;
import static io.mycelium.node.api.openapi.Schema.BODY;
import static io.mycelium.node.api.openapi.Schema.BOOLEAN;
import static io.mycelium.node.api.openapi.Schema.INTEGER;
import static io.mycelium.node.api.openapi.Schema.OBJECT;
import static io.mycelium.node.api.openapi.Schema.TEXT;
import static io.mycelium.node.api.openapi.Schema.TIME;
import static io.mycelium.node.api.openapi.Schema.anyOf;
import static io.mycelium.node.api.openapi.Schema.list;
import static io.mycelium.node.api.openapi.Schema.resource;

import io.mycelium.machine.join.JoinMessages;
import io.mycelium.machine.warden.DeathNotice;
import io.mycelium.node.api.openapi.Operation;
import io.mycelium.node.api.openapi.Schema;
import java.util.List;

/** What the OpenAPI document says of {@link JoinRoutes}. */
public final class JoinOperations {
  private static final Schema TOKEN =
      resource(
          "JoinToken",
          OBJECT
              .with("id zone creator", TEXT)
              .with("token", TEXT.described("Only in the answer that creates it"))
              .with("expires", TIME)
              .with("uses used", INTEGER)
              .with("authority", BOOLEAN));

  private static final Schema ORDER =
      BODY.with("ttlSeconds", INTEGER.between(1, 31_536_000).withDefault(86_400))
          .with("uses", INTEGER.between(1, 1_024).withDefault(1))
          .with("zone", TEXT)
          .with("authority", BOOLEAN.described("Whether its machines receive the authority's key"))
          .named("JoinTokenOrder");

  private static final Schema ADMISSION =
      anyOf(
              List.of(
                  Schema.of(JoinMessages.Checked.class).named("JoinCheck"),
                  Schema.of(JoinMessages.Grant.class).named("JoinGrant")))
          .described("What the machine must reach; with commit, its certificate and settings");

  private JoinOperations() {}

  public static List<Operation> all() {
    return List.of(
        get("/v1/join-tokens", "listJoinTokens", "Lists the join tokens, without their secrets")
            .answers(list(TOKEN))
            .fails(CONFLICT, UNAVAILABLE),
        post(
                "/v1/join-tokens",
                "createJoinToken",
                "Creates a join token; the fact token is shown only here")
            .takes(ORDER)
            .answers(TOKEN)
            .fails(INVALID, CONFLICT, UNAVAILABLE),
        post("/v1/join-tokens/{id}/revoke", "revokeJoinToken", "Deletes a join token")
            .answers(TOKEN)
            .fails(NOT_FOUND, CONFLICT, UNAVAILABLE),
        post("/v1/join", "join", "Checks or admits a machine; sent by 'mycelium join'")
            .takes(Schema.of(JoinMessages.Request.class).named("JoinRequest"))
            .answers(ADMISSION)
            .fails(INVALID, FORBIDDEN, CONFLICT, OVERLOADED, UNAVAILABLE),
        post(
                "/v1/certificates",
                "renewCertificate",
                "Renews a node's certificate; sent by the node, and signed with its key")
            .takes(Schema.of(JoinMessages.Renewal.class))
            .answers(Schema.of(JoinMessages.Renewed.class))
            .fails(INVALID, FORBIDDEN, CONFLICT, OVERLOADED, UNAVAILABLE),
        post(
                "/v1/deaths",
                "reportDeath",
                "Takes the notice of a node's death; sent and signed by that node's warden")
            .takes(Schema.of(DeathNotice.class))
            .answers(OBJECT.with("accepted", BOOLEAN))
            .fails(INVALID, FORBIDDEN));
  }
}
