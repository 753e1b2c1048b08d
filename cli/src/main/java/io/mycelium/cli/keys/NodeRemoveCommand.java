package io.mycelium.cli.keys;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.api.NodeId;
import io.mycelium.cli.client.FleetOptions;
import io.mycelium.cli.client.Names;
import io.mycelium.cli.output.ExitCodes;
import io.mycelium.cli.output.OutputOptions;
import io.mycelium.cli.task.NodeData;
import io.mycelium.distribution.release.ReleaseStatement;
import io.mycelium.fleet.api.ApiError;
import io.mycelium.fleet.api.ResourceKind;
import io.mycelium.fleet.client.ApiClient;
import io.mycelium.fleet.client.Polling;
import io.mycelium.fleet.operator.RefusedException;
import io.mycelium.fleet.operator.UndecidedException;
import io.mycelium.fleet.routes.NodesApi;
import io.mycelium.fleet.routes.ResourcesApi;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Takes a node out of the fleet, by the same statement as {@code keys revoke-node}. */
@Command(
    name = "remove",
    description =
        "Takes a node out of the fleet for good and revokes its key; its tasks start again elsewhere. Signed by the fleet's root.",
    mixinStandardHelpOptions = true)
public final class NodeRemoveCommand implements Callable<Integer> {
  private static final Duration POLL = Duration.ofMillis(300);
  private static final String FORCE = "Nothing was changed; --force removes the node all the same";

  private final PrivateKeys keys;

  @Spec
  @SuppressWarnings("NullAway.Init")
  private CommandSpec spec;

  @Mixin private final FleetOptions fleet = new FleetOptions();
  @Mixin private final OutputOptions output = new OutputOptions();
  @Mixin private final SigningOptions by = new SigningOptions();

  @Parameters(paramLabel = "NODE", description = "An id, or a name like node-2.")
  private String node = "";

  @Option(names = "--reason", description = "For the release log (default: ${DEFAULT-VALUE}).")
  private String reason = "removed by an operator";

  @Option(
      names = "--force",
      description =
          "Removes the node even if it has the last copy of some data, a bundle, a task's file or the authority's key, or if that is not known.")
  private boolean force;

  /** The command with this source of passphrases. */
  public NodeRemoveCommand(PrivateKeys keys) {
    this.keys = keys;
  }

  @Override
  public Integer call() throws InterruptedException {
    NodeId id = new NodeId(fleet.nodeId(node));
    String other = anotherNode(id);
    NodeData data = new NodeData(fleet.client(), id.value(), spec);
    if (!force) {
      requireNoLastCopy(id);
      // Files outlast the instances of their component, and a removal can't be undone.
      new NodeData(fleet.client(), id.value(), spec)
          .includingUnused()
          .requireNoLastCopy("removes the node, and its data is lost");
    }
    // The node that is asked now may be the one that is removed.
    Optional<ApiClient> survivor =
        by.isDraft() || (!force && data.components().isEmpty())
            ? Optional.empty()
            : Optional.of(fleet.clientOfNode(other));
    try {
      var statement = new ReleaseStatement.RevokeNode(id, reason);
      spec.commandLine()
          .getOut()
          .println(by.tell(fleet, output, statement, keys, KeyStatementsCommand.rootKey(fleet)));
      spec.commandLine().getOut().flush();
    } catch (IllegalArgumentException e) {
      throw new RefusedException(String.valueOf(e.getMessage()), e);
    }
    if (survivor.isPresent()) {
      awaitLeft(survivor.get(), id);
      new NodeData(survivor.get(), id.value(), spec).tell(NodeData.Step.REMOVED);
    }
    return ExitCodes.DONE;
  }

  private void requireNoLastCopy(NodeId id) {
    JsonNode last;
    try {
      last = fleet.client().json(NodesApi.GET_LAST_COPIES.at(id.value())).path("facts");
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
              .formatted(node, e.getMessage(), FORCE),
          e);
    }
    List<String> problems = new ArrayList<>();
    if (last.path("authority-key").asBoolean()) {
      problems.add(
          "no other running machine has the authority's key, without which no machine can join and no certificate is renewed; copy authority/authority.key of %s to another machine, keep its root.key if it has one, and wait 30 s"
              .formatted(node));
    }
    List<String> bundles = last.path("bundles").valueStream().map(JsonNode::asText).toList();
    if (!bundles.isEmpty()) {
      problems.add(
          "no other running node has the bundle of %s%s; while %s runs, 'mycelium backup FILE' on another machine copies all bundles there"
              .formatted(
                  bundles.getFirst(),
                  bundles.size() > 1 ? " and %d more".formatted(bundles.size() - 1) : "",
                  node));
    }
    long files = last.path("files").asLong();
    if (files > 0) {
      problems.add(
          "no other running node has %d of the inputs, outputs and logs of tasks that %s may have; while it runs, they are copied within minutes to a node that has room (mycelium.files.max-bytes)"
              .formatted(files, node));
    }
    if (!problems.isEmpty()) {
      throw new RefusedException("%s. %s".formatted(String.join("; and ", problems), FORCE));
    }
  }

  /** The id of a node that stays; one that is reachable, if there is one. */
  private String anotherNode(NodeId removed) {
    return fleet
        .client()
        .json(ResourcesApi.all(ResourceKind.NODES))
        .path("items")
        .valueStream()
        .filter(each -> !each.path("name").asText().equals(removed.value()))
        .filter(each -> !Names.fact(each, "state").equals("lost"))
        .min(Comparator.comparing(each -> Names.fact(each, "state").equals("unreachable")))
        .map(each -> each.path("name").asText())
        .orElseThrow(
            () ->
                new RefusedException(
                    "%s is the only node that runs; add or start another first, or stop the fleet with 'mycelium down'"
                        .formatted(node)));
  }

  private static void awaitLeft(ApiClient client, NodeId removed) {
    long end = System.nanoTime() + NodeData.STEP_LIMIT.toNanos();
    while (isMember(client, removed) && System.nanoTime() - end < 0) {
      Polling.pause(POLL);
    }
  }

  private static boolean isMember(ApiClient client, NodeId node) {
    try {
      return !Names.fact(client.json(ResourcesApi.one(ResourceKind.NODES, node.value())), "state")
          .equals("lost");
    } catch (RefusedException e) {
      // Entities do not answer while they move off the removed node.
      return e instanceof UndecidedException;
    }
  }
}
