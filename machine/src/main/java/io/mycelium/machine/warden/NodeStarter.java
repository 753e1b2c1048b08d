package io.mycelium.machine.warden;

import io.mycelium.fleet.operator.WardenException;
import io.mycelium.machine.lease.LeaseWatch;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Prepares the directory of a node, and starts its process. Runs on the warden's thread. */
final class NodeStarter {
  private static final Logger LOG = LoggerFactory.getLogger(Warden.class);

  /** How long to wait for an already running node to connect; it retries at least every 2 s. */
  private static final long CONNECT_WAIT_NANOS =
      WardenLine.RECONNECT.max().multipliedBy(5).toNanos();

  private final WardenPlan plan;
  private final LongSupplier nanos;
  private final long begunNanos;
  private final Set<String> toReplace = new HashSet<>();

  NodeStarter(WardenPlan plan, LongSupplier nanos) {
    this.plan = plan;
    this.nanos = nanos;
    this.begunNanos = nanos.getAsLong();
  }

  void replaceAtNextStart(String name) {
    toReplace.add(name);
  }

  /**
   * Whether a process unknown to this warden runs the node and may still connect. A second process
   * would be refused, and a command that waits for the fleet would report that failure.
   */
  boolean mayConnect(String name) {
    return nanos.getAsLong() - begunNanos < CONNECT_WAIT_NANOS
        && NodeLock.isHeld(plan.fleet().node(name));
  }

  /** Replaces the node or renews its certificate if needed; returns why it must not start. */
  Optional<String> prepare(String name) {
    if (plan.fleet().revocation(name).isPresent()) {
      var _ = LeaseWatch.endPrograms(plan.fleet().node(name));
    }
    Optional<String> obstacle = replace(name).or(() -> plan.fleet().revocation(name));
    if (obstacle.isEmpty()) {
      renew(name);
    }
    return obstacle;
  }

  NodeProcess start(StartPlan.Start start) {
    String name = start.name();
    ControlLine.Run run =
        new ControlLine.Run(
            plan.fleet().root().toString(),
            name,
            start.seeds(),
            plan.journal().toString(),
            plan.ports().of(name));
    return NodeProcess.start(plan.launcher().start(plan.fleet().node(name)), run);
  }

  /** Replaces a stopped node if that was requested; returns the reason if it fails. */
  private Optional<String> replace(String name) {
    if (!toReplace.remove(name)) {
      return Optional.empty();
    }
    try {
      plan.replacement().accept(name);
      LOG.info("{} has another key: it is a new node", name);
      return Optional.empty();
    } catch (WardenException e) {
      return Optional.of(String.valueOf(e.getMessage()));
    }
  }

  private void renew(String name) {
    try {
      plan.renewal().accept(name);
    } catch (WardenException e) {
      // The node keeps its current certificate for as long as that is valid.
      LOG.warn("{}", e.getMessage());
    }
  }
}
