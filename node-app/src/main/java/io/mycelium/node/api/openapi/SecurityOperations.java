package io.mycelium.node.api.openapi;

import static io.mycelium.node.api.openapi.Operation.get;
import static io.mycelium.node.api.openapi.Operation.order;
import static io.mycelium.node.api.openapi.Schema.BASE64;
import static io.mycelium.node.api.openapi.Schema.BINARY;
import static io.mycelium.node.api.openapi.Schema.BOOLEAN;
import static io.mycelium.node.api.openapi.Schema.INTEGER;
import static io.mycelium.node.api.openapi.Schema.OBJECT;
import static io.mycelium.node.api.openapi.Schema.TEXT;
import static io.mycelium.node.api.openapi.Schema.TIME;
import static io.mycelium.node.api.openapi.Schema.list;
import static io.mycelium.node.api.openapi.Schema.resource;
import static io.mycelium.node.api.openapi.Schema.words;

import io.mycelium.fleet.api.Principal;
import io.mycelium.fleet.api.Role;
import java.util.List;

/** The operations on tokens, secrets and the security policy. */
final class SecurityOperations {
  private static final Schema IDENTITY =
      resource("Identity", OBJECT.with("root ca-digest", TEXT).with("root-key", BASE64));

  private static final Schema TOKEN =
      resource(
          "Token",
          OBJECT
              .with("name", TEXT)
              .with("role", words(Role.values()))
              .with("token", TEXT.described("Only in the answer that creates it"))
              .with("revoked", BOOLEAN));

  private static final Schema SECRET =
      resource("Secret", OBJECT.with("component name", TEXT).with("version", INTEGER));

  private static final Schema POLICY =
      resource(
          "SecurityPolicy",
          OBJECT
              .with("version", INTEGER)
              .with("change principal rules", TEXT)
              .with("at", TIME)
              .with("changed", BOOLEAN));

  private SecurityOperations() {}

  static List<Operation> all() {
    return List.of(
        get("/v1/whoami", "getPrincipal", "The name and the role of the token")
            .answers(Schema.of(Principal.class)),
        get(
                "/v1/identity",
                "getIdentity",
                "The fleet's id, its first root key and the digest of its certificate authority")
            .answers(IDENTITY),
        get("/v1/tokens", "listTokens", "The names and roles of the API tokens")
            .answers(list(TOKEN)),
        order(
                "/v1/tokens/{token}/create",
                "createToken",
                "Creates an API token and returns its text, once")
            .query("role", TEXT, "viewer (the default), operator or admin")
            .answers(TOKEN),
        order("/v1/tokens/{token}/revoke", "revokeToken", "Revokes an API token").answers(TOKEN),
        get("/v1/secrets", "listSecrets", "The secrets of components, without their values")
            .answers(list(SECRET)),
        order("/v1/secrets/{component}/{name}", "setSecret", "Sets a secret")
            .path("component", TEXT, "The component that reads the secret")
            .path("name", TEXT, "1 to 64 characters of a-z, 0-9, '.' and '-'")
            .takes("application/octet-stream", BINARY)
            .answers(SECRET),
        order("/v1/secrets/{component}/{name}/remove", "removeSecret", "Removes a secret")
            .path("component", TEXT, "The component that reads the secret")
            .path("name", TEXT, "1 to 64 characters of a-z, 0-9, '.' and '-'")
            .answers(SECRET),
        get(
                "/v1/policy",
                "listSecurityPolicies",
                "The last 200 versions of the security policy, oldest first")
            .answers(list(POLICY)),
        order("/v1/policy", "setSecurityPolicy", "Replaces the security policy")
            .takes("text/plain", TEXT)
            .answers(POLICY),
        order(
                "/v1/policy/clear",
                "clearSecurityPolicy",
                "Removes the security policy; works without security-services")
            .answers(POLICY));
  }
}
