package io.mycelium.cli.keys;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.api.NodeId;
import io.mycelium.cli.client.FleetOptions;
import io.mycelium.cli.client.Names;
import io.mycelium.cli.client.RoleClient;
import io.mycelium.distribution.release.ReleaseStatement;
import io.mycelium.fleet.api.ResourceKind;
import io.mycelium.fleet.operator.RefusedException;
import io.mycelium.fleet.routes.ResourcesApi;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/** The root's appointment of witnesses, and the role of a node whose key was renewed. */
final class WitnessAppointments {
  private WitnessAppointments() {}

  /** The statement for these running nodes; without any, for the running sclerotia. */
  static ReleaseStatement of(FleetOptions fleet, List<String> typed) {
    List<JsonNode> running =
        fleet
            .client()
            .json(ResourcesApi.all(ResourceKind.NODES))
            .path("items")
            .valueStream()
            .filter(node -> Set.of("up", "drained").contains(Names.fact(node, "state")))
            .toList();
    SortedSet<NodeId> nodes = new TreeSet<>();
    for (String name : typed) {
      String id = fleet.nodeId(name);
      if (running.stream().noneMatch(node -> node.path("name").asText().equals(id))) {
        throw new RefusedException(
            "node %s is not running, so it could witness nothing; see 'mycelium get nodes'"
                .formatted(name));
      }
      nodes.add(new NodeId(id));
    }
    if (typed.isEmpty()) {
      running.stream()
          .filter(RoleClient::isSclerotium)
          .forEach(node -> nodes.add(new NodeId(node.path("name").asText())));
    }
    if (nodes.isEmpty() || nodes.size() > ReleaseStatement.AppointWitnesses.MAX_NODES) {
      throw new RefusedException(
          "that would be %d witnesses; name 1 to %d running nodes"
              .formatted(nodes.size(), ReleaseStatement.AppointWitnesses.MAX_NODES));
    }
    return new ReleaseStatement.AppointWitnesses(
        List.copyOf(nodes), Statements.log(fleet).head().lastIndex());
  }

  /**
   * Passes the role of a replaced node to its successor, so that the next node can be renewed at
   * once. If too few witnesses are left to sign that, the key in the fleet directory does.
   *
   * @return what the operator still has to do; empty for nothing
   */
  static Optional<String> handOver(
      FleetOptions fleet, PrivateKeys keys, String old, String renewed, Duration limit)
      throws InterruptedException {
    RoleClient client = new RoleClient(fleet.client());
    String remedy =
        "the witnesses of the release log must be appointed: run 'mycelium keys appoint-witnesses'";
    try {
      if (!RoleClient.witnessMajorityRuns(passRole(client, old, renewed, limit))) {
        Path root = KeyStatementsCommand.rootKey(fleet);
        if (root == null || Files.notExists(root)) {
          return Optional.of(remedy);
        }
        var _ = Statements.say(fleet, of(fleet, List.of()), keys.read(root));
      }
      return Optional.empty();
    } catch (RefusedException e) {
      return Optional.of(
          "the role of the old node was not handed over (%s); see 'mycelium node readiness'%s"
              .formatted(
                  e.getMessage(),
                  RoleClient.witnessMajorityRuns(client.roles()) ? "" : "; " + remedy));
    }
  }

  private static JsonNode passRole(RoleClient client, String old, String renewed, Duration limit)
      throws InterruptedException {
    JsonNode roles =
        client.await(
            now -> !RoleClient.isSclerotium(RoleClient.item(now, old)) || canTakeOver(now, renewed),
            limit);
    JsonNode before = RoleClient.item(roles, old);
    if (RoleClient.isSclerotium(before) && Names.fact(before, "change").isEmpty()) {
      var _ =
          RoleClient.isSclerotium(RoleClient.item(roles, renewed))
              ? client.demote(old)
              : client.promote(renewed, old, Names.fact(before, "preference").equals("dedicated"));
    }
    return client.awaitChange(old, limit);
  }

  private static boolean canTakeOver(JsonNode roles, String node) {
    JsonNode item = RoleClient.item(roles, node);
    return RoleClient.isSclerotium(item) || item.path("facts").path("ready").asBoolean();
  }
}
