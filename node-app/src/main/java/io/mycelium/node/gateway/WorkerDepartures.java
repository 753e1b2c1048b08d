package io.mycelium.node.gateway;

import io.mycelium.actors.fleet.FleetReply;
import io.mycelium.actors.fleet.FleetState;
import io.mycelium.actors.worker.EphemeralWorkers;
import io.mycelium.api.NodeId;
import io.mycelium.fleet.api.Principal;
import io.mycelium.fleet.api.Role;
import io.mycelium.fleet.operator.RefusedException;
import io.mycelium.machine.identity.FleetMember;
import io.mycelium.machine.join.Roster;
import io.mycelium.node.api.drain.RemovalPorts;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Removes workers without the root: on an admin's order, on their own, or when they vanish. */
public final class WorkerDepartures implements RemovalPorts.Workers {
  private static final Logger LOG = LoggerFactory.getLogger(WorkerDepartures.class);
  private static final Principal FLEET = new Principal("core:fleet", Role.ADMIN);

  /**
   * The parts of the member that departures need. Calls block.
   *
   * @param roster empty for a fleet on loopback, which has no workers
   * @param uncopiedLogs asks a worker how many finished logs only it has
   * @param unset removes the live settings of a node's name, and returns their keys
   * @param departed is called for each departure that this member has recorded
   */
  public record Ports(
      Optional<Roster> roster,
      Supervisor supervisor,
      Function<NodeId, OptionalInt> uncopiedLogs,
      BiFunction<String, Principal, List<String>> unset,
      BiConsumer<FleetMember, Principal> departed,
      LongSupplier nanos) {}

  /** The fleet's supervisor. */
  public interface Supervisor {
    /** The nodes that the supervisor knows. Blocks. */
    List<FleetReply.NodeLine> nodes();

    /** Tells the supervisor to drop a worker. */
    void forget(NodeId worker);
  }

  private final Ports ports;
  private final EphemeralWorkers absences = new EphemeralWorkers();

  /** Departures through this member. */
  public WorkerDepartures(Ports ports) {
    this.ports = ports;
  }

  private Optional<FleetMember> entry(NodeId node) {
    return ports.roster().flatMap(roster -> roster.withId(node.value()));
  }

  /** Whether a process other than this incarnation holds the worker's lease. */
  public boolean isHeldByAnother(NodeId worker, long incarnation) {
    return ports.supervisor().nodes().stream()
        .filter(line -> line.worker() && line.node().equals(worker))
        .anyMatch(
            line ->
                line.standing() == FleetState.Standing.PRESENT
                    && line.incarnation() != incarnation);
  }

  @Override
  public boolean isRemoved(NodeId node) {
    return entry(node)
        .map(known -> known.worker() && known.removed())
        .orElseGet(
            () -> ports.roster().filter(roster -> roster.hasDeparted(node.value())).isPresent());
  }

  @Override
  public boolean isWorker(NodeId node) {
    return entry(node).map(FleetMember::hasOnlyAWorkersKey).orElseGet(() -> isRemoved(node));
  }

  @Override
  public Optional<String> needsRoot(NodeId node) {
    if (isWorker(node)) {
      return Optional.empty();
    }
    return Optional.of(
        entry(node).filter(FleetMember::enlisted).isPresent()
            ? "it was promoted, and has the certificate of a member"
            : "the fleet does not list it as a worker");
  }

  @Override
  public OptionalInt uncopiedLogs(NodeId worker) {
    return ports.uncopiedLogs().apply(worker);
  }

  @Override
  public List<String> remove(NodeId worker, Principal who) {
    FleetMember entry = entry(worker).filter(known -> !known.departed()).orElse(null);
    if (entry == null) {
      return List.of();
    }
    Roster roster = ports.roster().orElseThrow();
    // INVARIANT: the settings of a name are gone before another worker can take it.
    List<String> unset =
        roster.holdsItsName(entry) ? ports.unset().apply(entry.name(), who) : List.of();
    if (!entry.removed() && roster.depart(entry)) {
      ports.departed().accept(entry, who);
    } else if (!entry.removed() && roster.holdsItsName(entry)) {
      throw new RefusedException(
          "%s has just been promoted or revoked; repeat the command".formatted(entry.name()));
    }
    return unset.isEmpty()
        ? List.of()
        : List.of(
            "removed the settings on node=%s: %s"
                .formatted(entry.name(), String.join(", ", unset)));
  }

  @Override
  public boolean forget(NodeId worker) {
    ports.supervisor().forget(worker);
    return ports.supervisor().nodes().stream().noneMatch(line -> line.node().equals(worker));
  }

  /**
   * Removes the ephemeral workers that have vanished, and has the supervisor drop the removed ones.
   * One member calls it periodically.
   *
   * @param roster the roster as this member has last read it
   * @param revoked whether a node is known to be refused
   */
  public void sweep(List<FleetMember> roster, Predicate<NodeId> revoked) {
    List<FleetReply.NodeLine> nodes = ports.supervisor().nodes();
    Map<NodeId, Duration> limits = new HashMap<>();
    Set<NodeId> staying = new HashSet<>();
    for (FleetMember each : roster) {
      if (!each.removed()) {
        staying.add(new NodeId(each.id()));
        if (each.ephemeral()) {
          limits.put(new NodeId(each.id()), Duration.ofSeconds(each.forgetAfterSeconds()));
        }
      }
    }
    List<NodeId> vanished = absences.vanished(limits, nodes, ports.nanos().getAsLong());
    List<NodeId> ended =
        nodes.stream()
            .filter(line -> line.worker() && line.standing() == FleetState.Standing.MOURNED)
            .map(FleetReply.NodeLine::node)
            .filter(node -> !staying.contains(node) && (revoked.test(node) || isRemoved(node)))
            .toList();

    for (NodeId worker : vanished) {
      LOG.info("removing the ephemeral worker {}, which has vanished", worker.shortForm());
      var _ = remove(worker, FLEET);
      ports.supervisor().forget(worker);
    }
    ended.forEach(ports.supervisor()::forget);
  }
}
