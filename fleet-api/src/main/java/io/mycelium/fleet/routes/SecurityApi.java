package io.mycelium.fleet.routes;

import static io.mycelium.fleet.routes.Body.json;
import static io.mycelium.fleet.routes.Body.list;
import static io.mycelium.fleet.routes.Body.resource;
import static io.mycelium.fleet.routes.Body.text;
import static io.mycelium.fleet.routes.Detail.path;
import static io.mycelium.fleet.routes.Detail.query;

import io.mycelium.api.Secrets;
import io.mycelium.fleet.api.Access;
import io.mycelium.fleet.api.ApiRecord;
import io.mycelium.fleet.api.Field;
import io.mycelium.fleet.api.ListPage;
import io.mycelium.fleet.api.Principal;
import io.mycelium.fleet.api.Protocol;
import io.mycelium.fleet.api.Resource;
import java.time.Instant;
import java.util.Locale;

/** The routes of tokens, secrets and the security policy. */
public final class SecurityApi {
  private static final Group API = new Group("security");
  private static final Detail COMPONENT =
      path("component", String.class, "The component that reads the secret");
  private static final Detail NAME =
      path("name", String.class, "1 to 64 characters of a-z, 0-9, '.' and '-'");

  public static final Operation<Void, Principal> GET_PRINCIPAL =
      API.get(
          "/v1/whoami",
          "getPrincipal",
          json(Principal.class),
          "The name and the role of the token");

  public static final Operation<Void, Resource> GET_IDENTITY =
      API.get(
          "/v1/identity",
          "getIdentity",
          resource(IdentityFacts.class),
          "The fleet's id, its first root key and the digest of its certificate authority");

  public static final Operation<Void, ListPage> LIST_TOKENS =
      API.get(
              "/v1/tokens",
              "listTokens",
              list(TokenFacts.class),
              "The names and roles of the API tokens")
          .needs(Access.ADMIN);

  public static final Operation<Void, Resource> CREATE_TOKEN =
      API.order(
              "/v1/tokens/{token}/create",
              "createToken",
              TokenFacts.class,
              "Creates an API token and returns its text, once")
          .needs(Access.ADMIN)
          .with(query("role", String.class, "viewer (the default), operator or admin"));

  public static final Operation<Void, Resource> REVOKE_TOKEN =
      API.order(
              "/v1/tokens/{token}/revoke", "revokeToken", TokenFacts.class, "Revokes an API token")
          .needs(Access.ADMIN);

  public static final Operation<Void, ListPage> LIST_SECRETS =
      API.get(
          "/v1/secrets",
          "listSecrets",
          list(SecretFacts.class),
          "The secrets of components, without their values");

  public static final Operation<byte[], Resource> SET_SECRET =
      API.order("/v1/secrets/{component}/{name}", "setSecret", SecretFacts.class, "Sets a secret")
          .takes(Body.BYTES, Secrets.MAX_SECRET_BYTES)
          .with(COMPONENT, NAME);

  public static final Operation<Void, Resource> REMOVE_SECRET =
      API.order(
              "/v1/secrets/{component}/{name}/remove",
              "removeSecret",
              SecretFacts.class,
              "Removes a secret")
          .with(COMPONENT, NAME);

  public static final Operation<Void, ListPage> LIST_SECURITY_POLICIES =
      API.get(
          "/v1/policy",
          "listSecurityPolicies",
          list(SecurityPolicyFacts.class),
          "The last 200 versions of the security policy, oldest first");

  public static final Operation<String, Resource> SET_SECURITY_POLICY =
      API.order(
              "/v1/policy",
              "setSecurityPolicy",
              SecurityPolicyFacts.class,
              "Replaces the security policy")
          .needs(Access.ADMIN)
          .takes(text("text/plain"), Protocol.MAX_POLICY_BYTES);

  public static final Operation<Void, Resource> CLEAR_SECURITY_POLICY =
      API.order(
              "/v1/policy/clear",
              "clearSecurityPolicy",
              SecurityPolicyFacts.class,
              "Removes the security policy; works without security-services")
          .needs(Access.ADMIN);

  /** The fleet's first root key and its certificate authority. */
  public record IdentityFacts(String root, byte[] rootKey, String caDigest) implements ApiRecord {}

  /** An API token. */
  public sealed interface TokenFacts extends ApiRecord {
    /** Its owner. */
    record Listed(String name, @Field(oneOf = "viewer operator admin") String role)
        implements TokenFacts {}

    /** Its text. */
    record Created(@Field("Only in the answer that creates it") String token)
        implements TokenFacts {}

    /** It is no longer valid. */
    record Revoked(boolean revoked) implements TokenFacts {}
  }

  /** A secret, without its value. */
  public record SecretFacts(String component, String name, long version) implements ApiRecord {}

  /** A version of the security policy. */
  public sealed interface SecurityPolicyFacts extends ApiRecord {
    /** Who set which rules. */
    record Listed(long version, String change, String principal, Instant at, String rules)
        implements SecurityPolicyFacts {}

    /** The result of a request to change it. */
    record Written(long version, boolean changed) implements SecurityPolicyFacts {}
  }

  private SecurityApi() {}

  /** A token as lists show it. */
  public static Resource shown(Principal owner) {
    return Resource.of(
        owner.name(),
        new TokenFacts.Listed(owner.name(), owner.role().name().toLowerCase(Locale.ROOT)));
  }
}
