package io.mycelium.testbed;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Reads and changes the roles of a fleet's nodes.
 *
 * @param <N> {@link FleetNode} or {@link HostNode}
 */
public final class Roles<N> {
  private final Supplier<NodeApi> anyReady;
  private final Supplier<EventLog> openLog;
  private final Verbs verbs;
  private final Function<String, N> nodeOfId;
  private final Function<N, String> idOf;

  Roles(
      Supplier<NodeApi> anyReady,
      Supplier<EventLog> openLog,
      Verbs verbs,
      Function<String, N> nodeOfId,
      Function<N, String> idOf) {
    this.anyReady = anyReady;
    this.openLog = openLog;
    this.verbs = verbs;
    this.nodeOfId = nodeOfId;
    this.idOf = idOf;
  }

  /** The dedicated and dynamic sclerotia. One that was killed is listed until it is replaced. */
  public List<N> sclerotia() {
    return nodes(role -> role.path("kind").asText().endsWith("sclerotium"));
  }

  /** The members that are no sclerotia. */
  public List<N> rhizomorphs() {
    return nodes(role -> role.path("kind").asText().equals("rhizomorph"));
  }

  /**
   * Waits until the fleet has promoted another node in place of this one, and returns that node.
   */
  public N awaitSuccessor(N sclerotium) {
    try (EventLog log = openLog.get()) {
      return Waiting.awaitPresent(
          "a promotion in place of " + sclerotium,
          Waiting.LIMIT,
          () ->
              successor(log, idOf.apply(sclerotium))
                  .map(nodeOfId)
                  .filter(node -> sclerotia().contains(node)));
    }
  }

  /** Only the last promotion that concerns the node counts, since it may have its role back. */
  private static Optional<String> successor(EventLog log, String id) {
    return log.ofType("fleet.sclerotium-promoted").stream()
        .filter(event -> event.text("node").equals(id) || event.text("replaces").equals(id))
        .reduce((_, later) -> later)
        .map(event -> event.text("node"))
        .filter(promoted -> !promoted.equals(id));
  }

  /** Waits until a rhizomorph is ready for the role, and promotes it in place of a sclerotium. */
  public void promote(N rhizomorph, N replaced) {
    Waiting.awaitTrue(
        rhizomorph + " to be ready for a promotion",
        Waiting.LIMIT,
        () -> nodes(role -> role.path("ready").asBoolean()).contains(rhizomorph));
    verbs.done("node", "promote", idOf.apply(rhizomorph), "--replace", idOf.apply(replaced));
  }

  /** Makes a sclerotium a rhizomorph. A ready node takes over, if there is one. */
  public void demote(N sclerotium) {
    verbs.done("node", "demote", idOf.apply(sclerotium));
  }

  private List<N> nodes(Predicate<JsonNode> wanted) {
    NodeApi.Reply reply =
        Waiting.awaitPresent(
            "the roles",
            Waiting.LIMIT,
            () -> Optional.of(anyReady.get().get("/v1/roles")).filter(NodeApi.Reply::isDone));
    return Json.items(reply.body().path("items")).stream()
        .filter(item -> wanted.test(item.path("facts")))
        .map(item -> nodeOfId.apply(item.path("name").asText()))
        .toList();
  }
}
