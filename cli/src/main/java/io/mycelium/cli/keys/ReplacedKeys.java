package io.mycelium.cli.keys;

import io.mycelium.api.NodeId;
import io.mycelium.cli.client.FleetOptions;
import io.mycelium.distribution.release.ReleaseStatement;
import io.mycelium.fleet.operator.RefusedException;
import java.nio.file.Path;
import java.util.Optional;

/** The end of a node's old key after {@code keys renew}. */
final class ReplacedKeys {
  private ReplacedKeys() {}

  /**
   * Revokes the key if the root's key is in the fleet directory, so that the fleet forgets its
   * node.
   *
   * @return the step that is left to the operator, if there is one
   */
  static Optional<String> revoke(FleetOptions fleet, PrivateKeys keys, String old) {
    NodeId node = new NodeId(old);
    String remedy =
        "the old key is still valid, and its node stays listed; have the root run 'mycelium keys revoke-node %s --reason renewed'"
            .formatted(old);
    try {
      if (Statements.log(fleet).revokedNodes().stream().anyMatch(is -> is.node().equals(node))) {
        return Optional.empty();
      }
      Optional<Path> root = fleet.rootKeyHere();
      if (root.isEmpty()) {
        return Optional.of(remedy);
      }
      var statement = new ReleaseStatement.RevokeNode(node, "replaced by 'keys renew'");
      var _ = Statements.say(fleet, statement, keys.read(root.get()));
      return Optional.empty();
    } catch (RefusedException e) {
      return Optional.of("%s (%s)".formatted(remedy, e.getMessage()));
    }
  }
}
