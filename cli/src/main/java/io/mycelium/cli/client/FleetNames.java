package io.mycelium.cli.client;

import io.mycelium.fleet.api.NodeNames;
import io.mycelium.fleet.operator.RefusedException;
import io.mycelium.machine.identity.NodeNameFiles;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The names of a fleet's nodes, which are read once. */
final class FleetNames {
  private final FleetOptions fleet;
  private @Nullable NodeNames names;

  FleetNames(FleetOptions fleet) {
    this.fleet = fleet;
  }

  NodeNames all() {
    if (names == null) {
      names = fleet.isRemote() ? askedOrNone() : NodeNameFiles.read(fleet.data());
    }
    return names;
  }

  String id(String typed) {
    if (NodeNames.ID.matcher(typed).matches()) {
      return typed;
    }
    if (names == null && fleet.isRemote()) {
      // A fleet that does not answer must not be reported as a node that does not exist.
      names = asked();
    }
    return LocalNames.id(all(), typed);
  }

  private NodeNames askedOrNone() {
    try {
      return asked();
    } catch (RefusedException e) {
      // A command that has succeeded must not fail for want of names; it shows ids.
      return NodeNames.NONE;
    }
  }

  private NodeNames asked() {
    Map<String, String> nameOfId = new HashMap<>();
    for (ListedNode node : fleet.nodes().listed()) {
      node.name().ifPresent(name -> nameOfId.put(node.id(), name));
    }
    return new NodeNames(nameOfId);
  }
}
