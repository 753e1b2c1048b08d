package io.mycelium.cli.client;

import io.mycelium.cli.output.TerminalText;
import io.mycelium.distribution.TextFile;
import io.mycelium.fleet.operator.RefusedException;
import io.mycelium.fleet.routes.NodeFacts;
import io.mycelium.machine.identity.FleetDirectory;
import io.mycelium.machine.settings.NodeFolders;
import io.mycelium.runtime.exec.Sandbox;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** Warns of the nodes that run programs without the sandbox. */
public final class UnconfinedNodes {
  private static final int MAX_NAMED = 8;

  private UnconfinedNodes() {}

  /** The warning for a whole fleet; none if its nodes can't be listed. */
  public static Optional<String> warning(FleetOptions fleet) {
    try {
      return warning(ListedNode.all(fleet.client()));
    } catch (RefusedException e) {
      // A command that has succeeded must not fail for want of a warning.
      return Optional.empty();
    }
  }

  /** The warning for a list of nodes. */
  public static Optional<String> warning(List<ListedNode> nodes) {
    return naming(
        nodes.stream()
            .filter(node -> node.facts(NodeFacts.Unconfined.class).unconfined() && !node.isLost())
            .map(ListedNode::label)
            .sorted()
            .toList());
  }

  /** The warning for these running nodes of a directory. */
  public static Optional<String> warning(FleetDirectory here, List<String> nodes) {
    return naming(
        nodes.stream()
            .filter(node -> remedy(here, node).filter(Sandbox::isUnconfined).isPresent())
            .toList());
  }

  private static Optional<String> naming(List<String> names) {
    if (names.isEmpty()) {
      return Optional.empty();
    }

    return Optional.of(
        "programs run unconfined on %s%s: with no sandbox, they can read the node's keys; 'mycelium doctor' there gives the remedy"
            .formatted(
                TerminalText.some(names, MAX_NAMED), names.size() > MAX_NAMED ? " nodes" : ""));
  }

  /** The {@link Sandbox#remedy} that a node of this machine has stored, if it has. */
  public static Optional<String> remedy(FleetDirectory here, String node) {
    try {
      return Optional.of(TextFile.read(new NodeFolders(here.node(node)).sandboxRemedy()));
    } catch (IOException notStored) {
      return Optional.empty();
    }
  }
}
