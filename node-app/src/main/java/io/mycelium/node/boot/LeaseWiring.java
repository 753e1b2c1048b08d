package io.mycelium.node.boot;

import io.mycelium.machine.lease.LeaseKeeper;
import io.mycelium.persistence.plugin.SystemStore;
import io.mycelium.runtime.confinement.LeaseFiles;
import java.time.InstantSource;

/** Wires the node's lease. */
final class LeaseWiring {
  private LeaseWiring() {}

  /** Starts to keep the lease; before any component is loaded. */
  static LeaseKeeper start(NodeContext context) {
    LeaseKeeper lease =
        LeaseKeeper.start(
            context.system(),
            context.node(),
            new LeaseFiles(context.folders().processes()),
            new RunningTime(System::nanoTime),
            InstantSource.system());
    SystemStore.fence(context.system(), lease.writes());
    return lease;
  }
}
