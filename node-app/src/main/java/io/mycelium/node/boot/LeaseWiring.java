package io.mycelium.node.boot;

import io.mycelium.machine.lease.LeaseKeeper;
import io.mycelium.runtime.confinement.LeaseFiles;

/** Wires the node's lease. */
final class LeaseWiring {
  private LeaseWiring() {}

  /** Starts to keep the lease; before any component is loaded. */
  static LeaseKeeper start(NodeContext context) {
    return LeaseKeeper.start(
        context.system(),
        context.node(),
        new LeaseFiles(context.folders().processes()),
        new RunningTime(System::nanoTime));
  }
}
