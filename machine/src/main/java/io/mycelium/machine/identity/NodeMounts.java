package io.mycelium.machine.identity;

import io.mycelium.fleet.operator.WardenException;
import io.mycelium.runtime.confinement.DirectoryTag;
import io.mycelium.runtime.exec.MountTable;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/** Finds the mounts that would stop the replacement of a node half-way. */
public record NodeMounts(MountTable table) {
  /** The mounts of this machine now. */
  public static NodeMounts read() {
    return new NodeMounts(MountTable.read());
  }

  /** Refuses a node whose folders can't all be renamed. */
  public void requireReplaceable(FleetDirectory fleet, String name) {
    Path node = fleet.node(name);
    Stream.of(node.resolveSibling(""), node, NodeRenewal.retired(fleet.root(), name))
        .forEach(folder -> requireOneMount(name, folder, fleet.root()));
    Stream.concat(
            Stream.ofNullable(node.toFile().list()).flatMap(Stream::of).map(node::resolve),
            NodeRenewal.BOUND_TO_NODE.stream().map(node.resolve("data")::resolve))
        // A link is renamed without its target.
        .filter(entry -> !Files.isSymbolicLink(entry))
        .forEach(entry -> requireOneMount(name, entry, entry.resolveSibling("")));
  }

  private void requireOneMount(String name, Path folder, Path outer) {
    if (!table.shareAMount(
        DirectoryTag.real(folder.toAbsolutePath()), DirectoryTag.real(outer.toAbsolutePath()))) {
      throw new WardenException(
          "node %s can't be replaced, because %s is on another mount than %s. Nothing was changed. With the node stopped, make it an ordinary folder; a folder inside the node's, such as data, may instead be a symbolic link to a disk that is mounted elsewhere"
              .formatted(name, folder, outer));
    }
  }
}
