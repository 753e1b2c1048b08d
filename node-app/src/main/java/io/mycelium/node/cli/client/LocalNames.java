package io.mycelium.node.cli.client;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.mycelium.api.NodeId;
import io.mycelium.node.api.ResourceKind;
import io.mycelium.node.identity.FleetDirectory;
import io.mycelium.node.operator.RefusedException;
import io.mycelium.node.operator.WardenException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The short names that nodes have on this machine, {@code node-1} and so on: those of their
 * directories, so they hold also while a node, or its warden, does not run. The fleet itself knows
 * nodes by their ids only.
 */
public final class LocalNames {
  private final Map<String, String> nameOfId;

  private LocalNames(Map<String, String> nameOfId) {
    this.nameOfId = nameOfId;
  }

  public static LocalNames of(Path fleet) {
    Map<String, String> names = new HashMap<>();
    FleetDirectory.open(fleet)
        .ifPresent(
            directory ->
                directory
                    .nodeNames()
                    .forEach(name -> id(directory, name).ifPresent(id -> names.put(id, name))));
    return new LocalNames(names);
  }

  private static Optional<String> id(FleetDirectory directory, String name) {
    try {
      return Optional.of(directory.identity(name).nodeId());
    } catch (WardenException e) {
      // One damaged node hides no other; it can't run, and 'doctor' says why.
      return Optional.empty();
    }
  }

  /** What the fleet calls a thing for which a name of this machine may have been given. */
  public static String inTheFleet(Path fleet, ResourceKind kind, String name) {
    return kind == ResourceKind.NODES ? of(fleet).idOf(name).orElse(name) : name;
  }

  /** The node that was meant, by a name of this machine or by its whole id. */
  public static NodeId node(Path fleet, String typed) {
    try {
      return new NodeId(inTheFleet(fleet, ResourceKind.NODES, typed));
    } catch (IllegalArgumentException e) {
      throw new RefusedException(
          "there is no node '%s' here: give its name or its whole id".formatted(typed), e);
    }
  }

  private Optional<String> idOf(String name) {
    return nameOfId.entrySet().stream()
        .filter(each -> each.getValue().equals(name))
        .map(Map.Entry::getKey)
        .findFirst();
  }

  /** Adds to each node of a list what it is called here; nothing for one of another machine. */
  public void addTo(JsonNode items) {
    items.forEach(
        item -> {
          if (item.path("facts") instanceof ObjectNode facts) {
            facts.put("name", nameOfId.getOrDefault(item.path("name").asText(), ""));
          }
        });
  }
}
