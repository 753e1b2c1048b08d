package io.mycelium.cli.client;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.mycelium.fleet.api.NodeNames;
import io.mycelium.fleet.api.ResourceKind;
import io.mycelium.fleet.operator.RefusedException;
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

  /** What the fleet calls a thing for which a name of this machine may have been given. */
  public static String inTheFleet(Path fleet, ResourceKind kind, String name) {
    return NodeNameFiles.read(fleet).inResource(kind, name);
  }

  static String id(NodeNames names, String typed) {
    try {
      return names.id(typed);
    } catch (IllegalArgumentException e) {
      throw new RefusedException(String.valueOf(e.getMessage()), e);
    }
  }

  /** Adds to each node of a list what it is called here; nothing for one of another machine. */
  public void addTo(JsonNode items) {
    items.forEach(
        item -> {
          if (item.path("facts") instanceof ObjectNode facts && !facts.has("name")) {
            facts.put("name", names.nameOfId().getOrDefault(item.path("name").asText(), ""));
          }
        });
  }
}
