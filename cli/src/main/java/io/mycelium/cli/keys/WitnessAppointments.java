package io.mycelium.cli.keys;

import io.mycelium.api.NodeId;
import io.mycelium.cli.client.FleetOptions;
import io.mycelium.cli.client.ListedNode;
import io.mycelium.cli.client.RoleClient;
import io.mycelium.cli.client.Roles;
import io.mycelium.distribution.release.ReleaseStatement;
import io.mycelium.fleet.operator.RefusedException;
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
    List<ListedNode> running =
        ListedNode.all(fleet.client()).stream()
            .filter(node -> Set.of("up", "drained").contains(node.summary().state()))
            .toList();
    SortedSet<NodeId> nodes = new TreeSet<>();
    for (String name : typed) {
      String id = fleet.nodeId(name);
      if (running.stream().noneMatch(node -> node.id().equals(id))) {
        throw new RefusedException(
            "node %s is not running, so it can't be a witness; see 'mycelium get nodes'"
                .formatted(name));
      }
      nodes.add(new NodeId(id));
    }
    if (typed.isEmpty()) {
      running.stream()
          .filter(node -> Roles.isSclerotiumKind(node.summary().kind()))
          .forEach(node -> nodes.add(new NodeId(node.id())));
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
   * @return the step that is left to the operator, if there is one
   */
  static Optional<String> handOver(
      FleetOptions fleet, PrivateKeys keys, String old, String renewed, Duration limit)
      throws InterruptedException {
    RoleClient client = new RoleClient(fleet.client());
    String remedy =
        "the witnesses of the release log must be appointed: run 'mycelium keys appoint-witnesses'";
    try {
      if (!passRole(client, old, renewed, limit).witnessMajorityRuns()) {
        Path root = fleet.rootKeyFile();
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
                  e.getMessage(), client.roles().witnessMajorityRuns() ? "" : "; " + remedy));
    }
  }

  private static Roles passRole(RoleClient client, String old, String renewed, Duration limit)
      throws InterruptedException {
    Roles roles =
        client.await(
            now -> !now.isSclerotium(old) || now.isSclerotium(renewed) || now.of(renewed).ready(),
            limit);
    if (roles.isSclerotium(old) && roles.of(old).change().isEmpty()) {
      var _ =
          roles.isSclerotium(renewed)
              ? client.demote(old)
              : client.promote(renewed, old, roles.of(old).preference().equals("dedicated"));
    }
    return client.awaitChange(old, limit);
  }
}
