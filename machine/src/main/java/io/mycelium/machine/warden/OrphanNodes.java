package io.mycelium.machine.warden;

import io.mycelium.distribution.Deadline;
import io.mycelium.fleet.operator.WardenException;
import io.mycelium.machine.identity.FleetDirectory;
import io.mycelium.machine.identity.FleetLock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** The nodes of a fleet directory that run without a warden, because it has died. */
public final class OrphanNodes {
  private static final Duration END_LIMIT = Duration.ofSeconds(20);
  private static final Duration KILL_LIMIT = Duration.ofSeconds(5);

  private final Path root;
  private final List<WardenState.NodeState> nodes;

  private OrphanNodes(Path root, List<WardenState.NodeState> nodes) {
    this.root = root;
    this.nodes = nodes;
  }

  /** The running nodes in the last warden's state; none while a warden runs. */
  public static OrphanNodes of(Path root) {
    return new OrphanNodes(
        root,
        WardenState.read(root).filter(state -> !state.isRunning()).stream()
            .flatMap(state -> state.nodes().stream())
            .filter(WardenState.NodeState::isRunning)
            .toList());
  }

  /** The nodes. */
  public List<WardenState.NodeState> nodes() {
    return nodes;
  }

  /**
   * Ends the nodes, gracefully first. No warden can start meanwhile. Each process is checked by its
   * id and its start once more, so that nothing else is ended.
   */
  public void end() {
    try (FleetLock lock = FleetLock.take(root)) {
      assert lock != null;
      nodes.forEach(node -> node.process().running().ifPresent(ProcessHandle::destroy));
      Deadline end = Deadline.after(END_LIMIT);
      for (WardenState.NodeState node : nodes) {
        if (!HandoverReport.awaitEnd(node.directory(root), node.process(), end)) {
          node.process().running().ifPresent(ProcessHandle::destroyForcibly);
          node.process().awaitEnd(KILL_LIMIT);
        }
      }
      refuseOthers();
      Files.deleteIfExists(WardenState.file(root));
    } catch (IOException e) {
      throw new WardenException("%s can't be cleared: %s".formatted(root, e), e);
    }
  }

  // A warden that died between starting a process and recording it has left one unlisted.
  private void refuseOthers() {
    FleetDirectory.open(root).stream()
        .flatMap(fleet -> fleet.nodeNames().stream().map(fleet::node))
        .filter(NodeLock::isHeld)
        .findFirst()
        .ifPresent(
            directory -> {
              throw new WardenException(
                  ("the node in %s is still running, and the dead warden did not record its"
                              + " process;")
                          .formatted(directory)
                      + (" 'mycelium up --data %s' adopts it, then stop it with"
                              + " 'mycelium down'")
                          .formatted(root));
            });
  }
}
