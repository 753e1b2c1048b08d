package io.mycelium.cli.client;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.mycelium.cli.output.Refusals;
import io.mycelium.fleet.api.NodeNames;
import io.mycelium.fleet.api.ResourceKind;
import io.mycelium.machine.identity.NodeNameFiles;
import java.nio.file.Path;

/**
 * The short names of this machine's nodes, such as {@code node-1}. They are the names of the nodes'
 * directories, and so are known while a node or its warden is stopped. The fleet itself knows nodes
 * by their ids only.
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

  /** Adds the local name to each node of a list, except those of other machines. */
  public void addTo(JsonNode items) {
    for (JsonNode item : items) {
      Answers.editable(item)
          .putIfAbsent(
              "name", TextNode.valueOf(names.nameOfId().getOrDefault(Answers.name(item), "")));
    }
  }
}
