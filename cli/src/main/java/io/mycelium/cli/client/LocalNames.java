package io.mycelium.cli.client;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.mycelium.cli.output.Refusals;
import io.mycelium.fleet.api.NodeNames;
import io.mycelium.fleet.api.ResourceKind;
import io.mycelium.machine.identity.NodeNameFiles;
import java.nio.file.Path;

/**
 * The short names that nodes have on this machine, {@code node-1} and so on: those of their
 * directories, so they hold also while a node, or its warden, does not run. The fleet itself knows
 * nodes by their ids only.
 */
public final class LocalNames {
  private final NodeNames names;

  private LocalNames(NodeNames names) {
    this.names = names;
  }

  public static LocalNames of(Path fleet) {
    return new LocalNames(NodeNameFiles.read(fleet));
  }

  /** The fleet's name of a resource that may be given by a node's name on this machine. */
  public static String inTheFleet(Path fleet, ResourceKind kind, String name) {
    return NodeNameFiles.read(fleet).inResource(kind, name);
  }

  static String id(NodeNames names, String typed) {
    return Refusals.ofIllegal(() -> names.id(typed));
  }

  /** Adds to each node of a list what it is called here; nothing for one of another machine. */
  public void addTo(JsonNode items) {
    for (JsonNode item : items) {
      Answers.editable(item)
          .putIfAbsent(
              "name", TextNode.valueOf(names.nameOfId().getOrDefault(Answers.name(item), "")));
    }
  }
}
