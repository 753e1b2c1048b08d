package io.mycelium.machine.warden;

import io.mycelium.machine.identity.FleetDirectory;
import io.mycelium.machine.identity.Machine;
import io.mycelium.machine.lease.LeaseWatch;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports the death of a node once the processes of its components have ended too, so that no other
 * node begins its tasks beside them.
 *
 * @param stillTrue asked on the warden's thread, just before the report
 * @param nodes tells the nodes of this machine
 */
record DeathReporter(
    Deaths deaths,
    LeaseWatch leases,
    WardenLoop loop,
    Predicate<MemberAddress> stillTrue,
    Consumer<ControlLine.Dead> nodes) {
  /** Shorter than a start, so that the node's next processes are not taken for leftovers. */
  private static final Duration LEFTOVERS_LIMIT = Duration.ofSeconds(1);

  private static final Logger LOG = LoggerFactory.getLogger(DeathReporter.class);

  /** A node's process has ended; {@code ready} is null if it never was. */
  void report(Path directory, ControlLine.@Nullable Ready ready, long pid) {
    if (ready != null) {
      var _ =
          leases
              .endProcesses(directory, ready.node(), LEFTOVERS_LIMIT)
              .thenAccept(left -> loop.later(() -> attest(ready, pid, left)));
    }
  }

  /**
   * The process in an earlier warden's state is not here. On a copied disk it may run elsewhere.
   */
  void reportEarlier(FleetDirectory fleet, WardenState.NodeState node) {
    ControlLine.Ready ready = node.ready();
    if (ready != null
        && Machine.of(fleet.root()).map(own -> own.isAt(ready.artery().host())).orElse(true)) {
      report(fleet.node(node.name()), ready, node.pid());
    }
  }

  private void attest(ControlLine.Ready ready, long pid, List<Long> left) {
    if (!stillTrue.test(ready.artery())) {
      return;
    }
    if (left.isEmpty()) {
      deaths.attest(ready, pid).ifPresent(nodes);
    } else {
      LOG.error(
          "component processes {} of {} do not exit: no death notice is sent, so the fleet relies on failure detection",
          left,
          ready.node());
    }
  }
}
