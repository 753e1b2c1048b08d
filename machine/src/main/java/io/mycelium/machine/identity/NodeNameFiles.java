package io.mycelium.machine.identity;

import io.mycelium.cluster.IdentityFiles;
import io.mycelium.fleet.api.NodeNames;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/** Reads the names of nodes from a fleet directory. It opens certificates only, no keys. */
public final class NodeNameFiles {
  private static final String ABSENT = "absent-members.json";

  private NodeNameFiles() {}

  private record Absent(Map<String, String> nameOfId) {}

  /** Keeps the names of members that the roster lacks; call it before that is written. */
  public static void keepAbsent(Path node, Map<String, String> nameOfId) {
    if (!nameOfId.isEmpty() || Files.exists(node.resolve(ABSENT))) {
      PrivateFiles.write(node.resolve(ABSENT), new Absent(nameOfId));
    }
  }

  /**
   * The names, also of nodes that do not run or are on other machines; none if there is no fleet.
   */
  public static NodeNames read(Path root) {
    Map<String, String> names = new HashMap<>();
    FleetDirectory.open(root)
        .ifPresent(fleet -> fleet.nodeNames().forEach(name -> add(fleet.node(name), name, names)));
    return new NodeNames(names);
  }

  /** The names for each request of a node; a long roster is parsed only when it has changed. */
  public static Supplier<NodeNames> cached(FleetDirectory fleet, String node, InstantSource clock) {
    return new CachedFile<>(FleetMember.copyIn(fleet.node(node)), () -> read(fleet.root()), clock);
  }

  private static void add(Path node, String name, Map<String, String> names) {
    id(node).ifPresent(id -> names.put(id, name));
    Set<String> taken = new HashSet<>(names.values());
    PrivateFiles.read(node.resolve(ABSENT), Absent.class)
        .ifPresent(absent -> names.putAll(absent.nameOfId()));
    FleetMember.readCopy(node).stream()
        // A node that was just replaced here is still in the copy, under the same name.
        .filter(member -> !taken.contains(member.name()))
        .forEach(member -> names.put(member.id(), member.name()));
  }

  private static Optional<String> id(Path node) {
    try {
      return Optional.of(IdentityFiles.loadNodeId(node));
    } catch (IOException e) {
      // One damaged node hides no other; it can't run, and 'doctor' says why.
      return Optional.empty();
    }
  }
}
