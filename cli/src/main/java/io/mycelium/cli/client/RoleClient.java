package io.mycelium.cli.client;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.mycelium.distribution.Deadline;
import io.mycelium.fleet.client.ApiClient;
import io.mycelium.fleet.operator.UndecidedException;
import io.mycelium.fleet.routes.NodesApi;
import java.time.Duration;
import java.util.function.Predicate;

/** Asks for a change of roles, and waits for it. */
public final class RoleClient {
  private static final Duration POLL = Duration.ofMillis(150);

  /** The witnesses follow within a second, unless one that must sign has just failed. */
  private static final Duration WITNESSES_LIMIT = Duration.ofSeconds(10);

  private final ApiClient client;

  /** A client of the fleet's roles. */
  public RoleClient(ApiClient client) {
    this.client = client;
  }

  /** The report of {@code /v1/roles}. */
  public JsonNode roles() {
    return client.json(NodesApi.LIST_ROLES.at());
  }

  /** One node's item. */
  public JsonNode readiness(String node) {
    return client.json(NodesApi.GET_PROMOTION_READINESS.at(node));
  }

  /** Starts a promotion; an empty {@code replace} lets the fleet choose. */
  public JsonNode promote(String node, String replace, boolean dedicated) {
    return client.json(
        NodesApi.PROMOTE_NODE.at(node).query("replace", replace).query("dedicated", dedicated));
  }

  /** Starts a demotion. */
  public JsonNode demote(String node) {
    return client.json(NodesApi.DEMOTE_NODE.at(node));
  }

  /**
   * Waits until the node's role has stopped changing and the witnesses have followed, if they can.
   *
   * @return the last report
   * @throws UndecidedException if the role is still changing at the limit
   */
  public JsonNode awaitChange(String node, Duration limit) throws InterruptedException {
    Predicate<JsonNode> ended = roles -> Names.fact(item(roles, node), "change").isEmpty();
    if (!ended.test(await(ended, limit))) {
      throw new UndecidedException(
          "the role is still changing after %d s; 'mycelium node readiness' shows the outcome"
              .formatted(limit.toSeconds()));
    }
    return await(
        roles ->
            !witnessMajorityRuns(roles)
                || isWitness(item(roles, node)) == isSclerotium(item(roles, node)),
        WITNESSES_LIMIT);
  }

  /** The first report that meets a condition, or the last one within a limit. */
  public JsonNode await(Predicate<JsonNode> condition, Duration limit) throws InterruptedException {
    Deadline end = Deadline.after(limit);
    JsonNode roles = roles();
    while (!condition.test(roles) && !end.isOver()) {
      Deadline.pause(POLL);
      roles = roles();
    }
    return roles;
  }

  /** The item of a node in a report; a missing node if there is none. */
  public static JsonNode item(JsonNode roles, String node) {
    return roles
        .path("items")
        .valueStream()
        .filter(each -> each.path("name").asText().equals(node))
        .findFirst()
        .orElse(MissingNode.getInstance());
  }

  /** Whether the node of an item holds the role. */
  public static boolean isSclerotium(JsonNode item) {
    return Names.fact(item, "kind").endsWith("sclerotium");
  }

  /** Whether the node of an item witnesses the release log. */
  public static boolean isWitness(JsonNode item) {
    return item.path("facts").path("witness").asBoolean();
  }

  /** Whether enough witnesses run to hand over to others. */
  public static boolean witnessMajorityRuns(JsonNode roles) {
    return roles.path("facts").path("witness-majority-runs").asBoolean();
  }
}
