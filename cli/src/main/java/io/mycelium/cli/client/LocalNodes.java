package io.mycelium.cli.client;

import io.mycelium.machine.warden.WardenState;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** The nodes of a fleet directory, as its warden has last recorded them. */
public final class LocalNodes {
  private LocalNodes() {}

  /** All recorded nodes. */
  public static List<WardenState.NodeState> all(Path data) {
    return WardenState.read(data).map(WardenState::nodes).orElse(List.of());
  }

  /** The nodes whose process runs. */
  public static List<WardenState.NodeState> running(Path data) {
    return all(data).stream().filter(WardenState.NodeState::isRunning).toList();
  }

  /** The nodes that run and take requests. */
  public static List<WardenState.NodeState> ready(Path data) {
    return running(data).stream().filter(WardenState.NodeState::isReady).toList();
  }

  /** The node of this name. */
  public static Optional<WardenState.NodeState> named(Path data, String name) {
    return all(data).stream().filter(node -> node.name().equals(name)).findFirst();
  }
}
