package io.mycelium.machine.warden;

import io.mycelium.fleet.operator.WardenException;
import io.mycelium.machine.identity.PrivateFiles;
import java.nio.file.Path;
import java.util.Optional;

/** Why a node's process waits at its start, before it reports that as a problem. */
public record StartWait(long pid, String reason) {
  private static final String FILE = "start-wait.json";

  /** Keeps this in a node's folder, if the disk allows it; returns whether it did. */
  public boolean write(Path folder) {
    try {
      PrivateFiles.write(folder.resolve(FILE), this);
      return true;
    } catch (WardenException unwritable) {
      return false;
    }
  }

  /** The reason of a node's present process, while that is starting and has no problem. */
  public static Optional<String> of(Path folder, WardenState.NodeState node) {
    return node.ready() != null || !node.problem().isEmpty()
        ? Optional.empty()
        : PrivateFiles.read(folder.resolve(FILE), StartWait.class)
            .filter(wait -> wait.pid() == node.pid() && !wait.reason().isEmpty())
            .map(wait -> "%s waits: %s".formatted(node.name(), wait.reason()));
  }
}
