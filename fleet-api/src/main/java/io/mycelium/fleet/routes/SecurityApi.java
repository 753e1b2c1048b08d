package io.mycelium.fleet.routes;

import static io.mycelium.fleet.routes.Body.json;
import static io.mycelium.fleet.routes.Body.list;
import static io.mycelium.fleet.routes.Body.resource;
import static io.mycelium.fleet.routes.Body.text;
import static io.mycelium.fleet.routes.Detail.path;
import static io.mycelium.fleet.routes.Detail.query;

import io.mycelium.api.Secrets;
import io.mycelium.fleet.api.Access;
import io.mycelium.fleet.api.ApiError;
import io.mycelium.fleet.api.ApiRecord;
import io.mycelium.fleet.api.Field;
import io.mycelium.fleet.api.ListPage;
import io.mycelium.fleet.api.Principal;
import io.mycelium.fleet.api.Protocol;
import io.mycelium.fleet.api.Resource;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** The routes of tokens, secrets and the security policy. */
public final class SecurityApi {
  private static final int MAX_LOGIN_BYTES = 16 << 10;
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
          .with(
              query("role", String.class, "viewer (the default), operator or admin"),
              query("ttl", String.class, "How long it is valid, such as 30d; for ever by default"),
              query(
                  "components",
                  String.class,
                  "The only components that it may use, separated by commas; a name may end with a star"));

  public static final Operation<Void, LoginOffer> GET_LOGIN =
      API.get(
              "/v1/login",
              "getLogin",
              json(LoginOffer.class),
              "Whether people can log in by OpenID Connect")
          .needs(Access.PUBLIC);

  public static final Operation<LoginRequest, LoginStart> START_LOGIN =
      API.post(
              "/v1/login/start",
              "startLogin",
              json(LoginStart.class),
              "The address at which a person logs in with the provider")
          .needs(Access.PUBLIC)
          .takes(json(LoginRequest.class), MAX_LOGIN_BYTES)
          .fails(ApiError.CONFLICT, ApiError.UNAVAILABLE);

  public static final Operation<LoginProof, Resource> FINISH_LOGIN =
      API.order(
              "/v1/login/finish",
              "finishLogin",
              TokenFacts.class,
              "Exchanges the provider's code for an API token of the person")
          .needs(Access.PUBLIC)
          .takes(json(LoginProof.class), MAX_LOGIN_BYTES)
          .fails(ApiError.FORBIDDEN);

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
    /** The token's owner. */
    record Listed(String name, @Field(oneOf = "viewer operator admin") String role)
        implements TokenFacts {}

    /** The token's limits; one that is not set is left out. */
    record Limits(@Nullable List<String> components, @Nullable String expires)
        implements TokenFacts {}

    /** The text of a new token. */
    record Created(@Field("Only in the answer that creates it") String token)
        implements TokenFacts {}

    /** Marks a revoked token. */
    record Revoked(boolean revoked) implements TokenFacts {}
  }

  /** The provider of logins; empty if there is none. */
  public record LoginOffer(String issuer) implements ApiRecord {}

  /** The URI to which the provider redirects the browser; it must be registered there. */
  public record LoginRequest(@Field(required = true) String redirectUri) implements ApiRecord {}

  /**
   * The provider's page, the state that it must send back, and the secret that finishes the login.
   */
  public record LoginStart(String url, String state, String verifier) implements ApiRecord {}

  /** The provider's code, with the values of the start. */
  public record LoginProof(
      @Field(required = true) String code,
      @Field(required = true) String verifier,
      @Field(required = true) String redirectUri)
      implements ApiRecord {}

  /** A secret, without its value. */
  public record SecretFacts(String component, String name, long version) implements ApiRecord {}

  /** A version of the security policy. */
  public sealed interface SecurityPolicyFacts extends ApiRecord {
    /** The rules, with the principal that set them and the time. */
    record Listed(long version, String change, String principal, Instant at, String rules)
        implements SecurityPolicyFacts {}

    /** The result of a request to change the policy. */
    record Written(long version, boolean changed) implements SecurityPolicyFacts {}
  }

  private SecurityApi() {}

  /** A token as lists show it. */
  public static Resource shown(Principal owner) {
    return Resource.of(
            owner.name(),
            new TokenFacts.Listed(owner.name(), owner.role().name().toLowerCase(Locale.ROOT)))
        .with(
            new TokenFacts.Limits(
                owner.components().isEmpty() ? null : owner.components(),
                owner.expires().isEmpty() ? null : owner.expires()));
  }
}
