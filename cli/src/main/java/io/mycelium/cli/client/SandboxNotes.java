package io.mycelium.cli.client;

import io.mycelium.cli.output.TerminalText;
import io.mycelium.distribution.TextFile;
import io.mycelium.fleet.operator.RefusedException;
import io.mycelium.fleet.routes.NodeFacts;
import io.mycelium.machine.identity.FleetDirectory;
import io.mycelium.machine.settings.NodeFolders;
import io.mycelium.runtime.exec.Sandbox;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Names the nodes that take no programs for lack of the sandbox, in one line for each remedy. */
public final class SandboxNotes {
  private static final int MAX_NAMED = 8;

  private SandboxNotes() {}

  /** The lines for a whole fleet; none if its nodes can't be listed. */
  public static List<String> of(FleetOptions fleet) {
    try {
      return of(ListedNode.all(fleet.client()));
    } catch (RefusedException e) {
      // A command that has succeeded must not fail for want of a note.
      return List.of();
    }
  }

  /** The lines for a list of nodes. */
  public static List<String> of(List<ListedNode> nodes) {
    Map<String, String> remedies = new HashMap<>();
    for (ListedNode node : nodes) {
      String remedy = node.facts(NodeFacts.NoPrograms.class).noPrograms();
      if (!remedy.isEmpty() && !node.isLost()) {
        remedies.put(node.label(), remedy);
      }
    }
    return lines(remedies);
  }

  /** The lines for these running nodes of a directory. */
  public static List<String> of(FleetDirectory here, List<String> nodes) {
    Map<String, String> remedies = new HashMap<>();
    for (String node : nodes) {
      remedy(here, node)
          .filter(Sandbox::refusesPrograms)
          .ifPresent(remedy -> remedies.put(node, remedy));
    }
    return lines(remedies);
  }

  private static List<String> lines(Map<String, String> remedyByNode) {
    Map<String, List<String>> nodesByRemedy =
        remedyByNode.keySet().stream()
            .sorted()
            .collect(
                Collectors.groupingBy(
                    node -> remedyByNode.getOrDefault(node, ""),
                    TreeMap::new,
                    Collectors.toList()));
    return nodesByRemedy.entrySet().stream()
        .map(
            each ->
                "no programs run on %s: %s"
                    .formatted(TerminalText.some(each.getValue(), MAX_NAMED), each.getKey()))
        .map(TerminalText::line)
        .toList();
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
