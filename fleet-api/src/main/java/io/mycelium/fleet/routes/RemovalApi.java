package io.mycelium.fleet.routes;

import static io.mycelium.fleet.api.ApiError.FORBIDDEN;

import io.mycelium.api.NodeId;
import io.mycelium.fleet.api.ApiRecord;
import io.mycelium.fleet.api.Field;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.routes.ReleasesApi.AppendedStatementFacts;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The route that takes a node out of the fleet. */
public final class RemovalApi {
  private static final int MAX_BYTES = 256 << 10;

  public static final Operation<RemovalOrder, Resource> REMOVE_NODE =
      new Group("node")
          .order(
              "/v1/nodes/{node}/remove",
              "removeNode",
              RemovalFacts.class,
              "Checks for last copies, removes a node, and tells the components that keep data; repeat the request to follow the work. Without the root's statement, an admin removes a worker, and all else is forbidden")
          .takes(Body.json(RemovalOrder.class), MAX_BYTES)
          .with(Detail.IDEMPOTENT)
          .fails(FORBIDDEN);

  /** Asks to remove a node. */
  public record RemovalOrder(
      @Field("Whether to remove it even if last copies are lost") boolean force,
      @Field("Whether only to check") boolean dryRun,
      @Field("The root's signed RevokeNode statement for this node") String statementBase64)
      implements ApiRecord {}

  /** The progress of a removal. */
  public record RemovalFacts(
      String node,
      boolean removed,
      @Field("The release log's answer to the statement")
          @Nullable AppendedStatementFacts statement,
      DrainWork work)
      implements ApiRecord {}

  /** Why a node with these last copies must stay, with the remedies; empty if it has none. */
  public static Optional<String> objection(String node, NodesApi.LastCopiesFacts last) {
    List<String> problems = new ArrayList<>();
    if (last.authorityKey()) {
      problems.add(
          "no other running machine has the authority's key, without which no machine can join and no certificate is renewed; copy authority/authority.key of %s to another machine, keep its root.key if it has one, and wait 30 s"
              .formatted(node));
    }
    List<String> bundles = last.bundles();
    if (!bundles.isEmpty()) {
      problems.add(
          "no other running node has the bundle of %s%s; while %s runs, 'mycelium backup FILE' on another machine copies all bundles there"
              .formatted(
                  bundles.getFirst(),
                  bundles.size() > 1 ? " and %d more".formatted(bundles.size() - 1) : "",
                  node));
    }
    if (last.files() > 0) {
      problems.add(
          "no other running node has %d of the inputs, outputs and logs of tasks that %s may have; while it runs, they are copied within minutes to a node that has free space (mycelium.files.max-bytes)"
              .formatted(last.files(), node));
    }
    return problems.stream().reduce((first, next) -> first + "; and " + next);
  }

  /** The ids of the members that stay when a node is removed; reachable ones come first. */
  public static Stream<String> survivors(List<Resource> nodes, NodeId removed) {
    return nodes.stream()
        .filter(each -> !each.name().equals(removed.value()) && !each.text("worker").equals("true"))
        .filter(each -> !each.text("state").equals("lost"))
        .sorted(Comparator.comparing(each -> each.text("state").equals("unreachable")))
        .map(Resource::name);
  }

  /** The refusal for a node without survivors. */
  public static String onlyMember(NodeId node) {
    return "%s is the only member that runs; add or start another first, or stop the fleet with 'mycelium down'"
        .formatted(node);
  }

  private RemovalApi() {}
}
