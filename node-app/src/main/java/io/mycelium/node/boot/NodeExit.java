package io.mycelium.node.boot;

import io.mycelium.machine.identity.FleetDirectory;
import io.mycelium.machine.lease.LeaseWatch;
import io.mycelium.machine.settings.NodeFolders;
import io.mycelium.machine.warden.ControlLine;
import io.mycelium.runtime.supervisor.SupervisedFolder;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ends a member that can't go on. Its programs stay for its next start, unless it was revoked.
 *
 * @param halt ends the JVM at once, for this reason
 * @param leave leaves the cluster in order, which ends the programs
 */
record NodeExit(FleetDirectory fleet, String name, Consumer<String> halt, Runnable leave) {
  private static final Logger LOG = LoggerFactory.getLogger(BootstrapAgent.class);

  /** This incarnation is over. */
  void ended(String reason) {
    LOG.error("this node is exiting: {}", reason);
    if (isRevoked()
        || SupervisedFolder.allIn(new NodeFolders(fleet.node(name)).attempts()).isEmpty()) {
      leave.run();
    } else {
      halt.accept("it leaves its programs to its next start");
    }
  }

  /** The node stays down until an operator acts; returns the report for its warden. */
  ControlLine.Refused held(String reason) {
    if (isRevoked()) {
      var _ = LeaseWatch.endPrograms(fleet.node(name));
    }
    return new ControlLine.Refused(reason, true);
  }

  private boolean isRevoked() {
    return fleet.revocation(name).isPresent();
  }
}
