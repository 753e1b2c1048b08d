package io.mycelium.fleet.routes;

import io.mycelium.fleet.api.Access;
import io.mycelium.fleet.api.ApiError;
import io.mycelium.fleet.api.ApiRecord;
import io.mycelium.fleet.api.Field;
import io.mycelium.fleet.api.ListPage;
import io.mycelium.fleet.api.Resource;
import java.util.List;

/** The routes by which the fleet's own keys are replaced. */
public final class KeyReplacementApi {
  private static final Group API = new Group("security");

  public static final Operation<Void, SuccessionText> GET_SUCCESSION =
      API.get(
              "/v1/succession",
              "getSuccession",
              Body.json(SuccessionText.class),
              "The root's statement of the fleet's certificate authorities, for nodes that were off")
          .needs(Access.PUBLIC);

  public static final Operation<SpreadOrder, ListPage> SPREAD =
      API.post(
              "/v1/key-replacement/spread",
              "spreadKeyReplacement",
              Body.list(SpreadFacts.class),
              "Has the running nodes take one step; sent by 'mycelium keys replace'")
          .needs(Access.ADMIN)
          .takes(Body.json(SpreadOrder.class), MachinesApi.MAX_BYTES)
          .fails(ApiError.INVALID, ApiError.CONFLICT, ApiError.UNAVAILABLE);

  public static final Operation<Void, Resource> REPLACE_SECRETS_KEY =
      API.order(
              "/v1/key-replacement/secrets",
              "replaceSecretsKey",
              SecretsKeyFacts.class,
              "Makes a new key for secrets, and uses it for all that is stored from now on")
          .needs(Access.ADMIN);

  public static final Operation<Void, Resource> ENCRYPT_SECRETS =
      API.order(
              "/v1/key-replacement/secrets/encrypt",
              "encryptSecrets",
              EncryptionFacts.class,
              "Encrypts some secrets and webhooks with the newest key; repeat it until none is left")
          .needs(Access.ADMIN);

  /** A succession. */
  public record SuccessionText(
      @Field("Empty while the fleet has its first authority") byte[] succession)
      implements ApiRecord {}

  /** A step for all nodes. */
  public record SpreadOrder(
      @Field(required = true, oneOf = "check authority certificate journal") String step)
      implements ApiRecord {}

  /** How a node has taken a step. */
  public record SpreadFacts(
      String name,
      boolean worker,
      @Field(oneOf = "done failed off") String state,
      @Field("Why it failed") String reason)
      implements ApiRecord {}

  /** A key for secrets. */
  public record SecretsKeyFacts(@Field("Its SHA-256") String key) implements ApiRecord {}

  /** One round of encryption. */
  public record EncryptionFacts(
      int encrypted,
      @Field("How many have an earlier key, apart from the unreadable ones") int left,
      @Field("Those whose key no reachable member has") List<String> unreadable)
      implements ApiRecord {}

  private KeyReplacementApi() {}
}
