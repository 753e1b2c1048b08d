package io.mycelium.cli.client;

import com.fasterxml.jackson.databind.JsonNode;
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
  public Roles roles() {
    return new Roles(client.json(NodesApi.LIST_ROLES.at()));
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
  public Roles awaitChange(String node, Duration limit) throws InterruptedException {
    Predicate<Roles> ended = roles -> roles.of(node).change().isEmpty();
    if (!ended.test(await(ended, limit))) {
      throw new UndecidedException(
          "the role is still changing after %d s; 'mycelium node readiness' shows the outcome"
              .formatted(limit.toSeconds()));
    }
    return await(
        roles ->
            !roles.witnessMajorityRuns() || roles.of(node).witness() == roles.isSclerotium(node),
        WITNESSES_LIMIT);
  }

  /** The first report that meets a condition, or the last one within a limit. */
  public Roles await(Predicate<Roles> condition, Duration limit) throws InterruptedException {
    Deadline end = Deadline.after(limit);
    Roles roles = roles();
    while (!condition.test(roles) && !end.isOver()) {
      Deadline.pause(POLL);
      roles = roles();
    }
    return roles;
  }
}
