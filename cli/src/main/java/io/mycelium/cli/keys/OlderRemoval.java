package io.mycelium.cli.keys;

import io.mycelium.api.NodeId;
import io.mycelium.cli.client.FleetOptions;
import io.mycelium.cli.client.ListedNode;
import io.mycelium.cli.task.NodeData;
import io.mycelium.distribution.Deadline;
import io.mycelium.fleet.api.ApiError;
import io.mycelium.fleet.api.ResourceKind;
import io.mycelium.fleet.client.ApiClient;
import io.mycelium.fleet.client.Polling;
import io.mycelium.fleet.operator.RefusedException;
import io.mycelium.fleet.operator.UndecidedException;
import io.mycelium.fleet.routes.NodesApi;
import io.mycelium.fleet.routes.RemovalApi;
import io.mycelium.fleet.routes.ResourcesApi;
import java.time.Duration;
import java.util.Optional;
import picocli.CommandLine.Model.CommandSpec;

/** The steps of a removal for a node before version 0.3.0, which leaves them to its caller. */
record OlderRemoval(FleetOptions fleet, NodeId node, CommandSpec spec) {
  private static final Duration POLL = Duration.ofMillis(300);
  private static final String FORCE = "Nothing was changed; --force removes the node all the same";

  /** Checks, runs {@code revoke}, and tells the components unless that has only written a draft. */
  void run(boolean force, boolean draft, Runnable revoke) throws InterruptedException {
    String other = survivor(fleet, node);
    NodeData data = new NodeData(fleet.client(), node.value(), spec);
    if (!force) {
      requireNoLastCopy();
      // Files outlast the instances of their component, and a removal can't be undone.
      new NodeData(fleet.client(), node.value(), spec)
          .includingUnused()
          .requireNoLastCopy("removes the node, and its data is lost");
    }
    // The node that is asked now may be the one that is removed.
    Optional<ApiClient> survivor =
        draft || (!force && data.components().isEmpty())
            ? Optional.empty()
            : Optional.of(fleet.nodes().withId(other));
    revoke.run();
    if (survivor.isPresent()) {
      awaitLeft(survivor.get(), node);
      new NodeData(survivor.get(), node.value(), spec).tell(NodeData.Step.REMOVED);
    }
  }

  private void requireNoLastCopy() {
    String name = fleet.names().nameOfId().getOrDefault(node.value(), node.value());
    NodesApi.LastCopiesFacts last;
    try {
      last =
          fleet
              .client()
              .send(NodesApi.GET_LAST_COPIES.at(node.value()))
              .as(NodesApi.LastCopiesFacts.class);
    } catch (RefusedException e) {
      if (ApiError.NOT_FOUND.caused(e)) {
        spec.commandLine()
            .getErr()
            .println(
                "note: the node that was asked is too old to check for the last copy of a bundle or of the authority's key");
        return;
      }
      throw new RefusedException(
          "it is not known whether %s has the last copy of a bundle or of the authority's key: %s. %s"
              .formatted(name, e.getMessage(), FORCE),
          e);
    }
    Optional<String> objection = RemovalApi.objection(name, last);
    if (objection.isPresent()) {
      throw new RefusedException("%s. %s".formatted(objection.get(), FORCE));
    }
  }

  /** The id of a member that stays; one that is reachable, if there is one. */
  static String survivor(FleetOptions fleet, NodeId removed) {
    return RemovalApi.survivors(
            fleet.client().send(ResourcesApi.all(ResourceKind.NODES)).items(), removed)
        .findFirst()
        .orElseThrow(() -> new RefusedException(RemovalApi.onlyMember(removed)));
  }

  private static void awaitLeft(ApiClient client, NodeId removed) {
    Deadline end = Deadline.after(NodeData.STEP_LIMIT);
    while (isMember(client, removed) && !end.isOver()) {
      Polling.pause(POLL);
    }
  }

  private static boolean isMember(ApiClient client, NodeId node) {
    try {
      return !ListedNode.described(client, node.value()).isLost();
    } catch (RefusedException e) {
      // Entities do not answer while they move off the removed node.
      return e instanceof UndecidedException;
    }
  }
}
