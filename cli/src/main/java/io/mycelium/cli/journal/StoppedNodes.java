package io.mycelium.cli.journal;

import io.mycelium.cli.client.DirectoryAccess;
import io.mycelium.cli.client.LocalNodes;
import io.mycelium.distribution.Deadline;
import io.mycelium.fleet.operator.RefusedException;
import io.mycelium.machine.identity.FleetLock;
import io.mycelium.machine.warden.HandoverReport;
import io.mycelium.machine.warden.WardenClient;
import io.mycelium.machine.warden.WardenState;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** Changes a machine's journal while its nodes are stopped. A container's warden stays running. */
public final class StoppedNodes {
  /** A node that has just refused the journal is still ending. */
  private static final Duration END_LIMIT = Duration.ofSeconds(10);

  private StoppedNodes() {}

  /** Makes the change, lets a warden start its nodes, and returns both in words. */
  public static String during(Path data, Supplier<String> change) {
    return during(data, END_LIMIT, change);
  }

  static String during(Path data, Duration endLimit, Supplier<String> change) {
    var _ = DirectoryAccess.open(data);
    Optional<WardenClient> warden = WardenClient.find(data);
    List<WardenState.NodeState> nodes = LocalNodes.all(data);
    for (WardenState.NodeState node : nodes) {
      if ((warden.isPresent() && !node.isHeld())
          || !HandoverReport.awaitEnd(
              node.directory(data), node.process(), Deadline.after(endLimit))) {
        throw new RefusedException(
            "%s is not stopped; run 'mycelium down' first, or 'mycelium node-process end %s'"
                .formatted(node.name(), node.name()));
      }
    }
    if (warden.isEmpty()) {
      try (FleetLock _ = FleetLock.take(data)) {
        return change.get() + "; start this machine with 'mycelium up'";
      }
    }
    String done = change.get();
    nodes.forEach(node -> warden.get().order("release", node.name()));
    return done + "; this machine's nodes are starting";
  }
}
