package io.mycelium.node.gateway;

import io.mycelium.actors.worker.WorkerBoard;
import io.mycelium.api.NodeId;
import io.mycelium.machine.identity.FleetMember;
import io.mycelium.machine.identity.RevokedNodes;
import io.mycelium.machine.join.Admission;
import io.mycelium.machine.join.Roster;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** The roster as this member has last read it. A fleet on loopback has none, and no workers. */
public final class KnownRoster {
  private final Roster roster;
  private final Admission admission;
  private final RevokedNodes revoked;
  private final WorkerBoard workers = new WorkerBoard();
  private volatile List<FleetMember> members = List.of();
  private volatile Map<String, FleetMember> byId = Map.of();
  private volatile List<FleetMember> withoutWorkers = List.of();

  /** An empty copy of this roster. */
  public KnownRoster(Roster roster, Admission admission, RevokedNodes revoked) {
    this.roster = roster;
    this.admission = admission;
    this.revoked = revoked;
  }

  /** Takes a new reading of the roster. Blocks. */
  public void use(List<FleetMember> read) {
    byId =
        read.stream().collect(Collectors.toMap(FleetMember::id, each -> each, (first, _) -> first));
    withoutWorkers = read.stream().filter(each -> !each.worker() && !each.removed()).toList();
    // The open channels of a worker that has departed end once it is looked up.
    members.stream()
        .filter(each -> each.worker() && !each.removed())
        .forEach(each -> isRefused(new NodeId(each.id())));
    members = read;
  }

  /** The entry of a node. */
  public Optional<FleetMember> find(String id) {
    return Optional.ofNullable(byId.get(id));
  }

  /** The stored roster. */
  public Roster roster() {
    return roster;
  }

  /** This member's side of joining. */
  public Admission admission() {
    return admission;
  }

  /** The cards and the presence of the workers. */
  public WorkerBoard workers() {
    return workers;
  }

  /** All entries, also those of workers and of removed nodes. */
  public List<FleetMember> members() {
    return members;
  }

  /** The members that are not removed. */
  public List<FleetMember> withoutWorkers() {
    return withoutWorkers;
  }

  /** Whether the token of a worker lets the fleet make it a member. */
  boolean isPromotable(NodeId worker) {
    FleetMember known = byId.get(worker.value());
    return known != null && known.promotable() && !known.removed();
  }

  /** Whether a worker was removed, with or without the root. Blocks for one that is not listed. */
  public boolean isRefused(NodeId worker) {
    if (!revoked.has(worker)) {
      FleetMember known = byId.get(worker.value());
      if (known == null ? roster.hasDeparted(worker.value()) : known.departed()) {
        revoked.departed(worker);
      }
    }
    return revoked.has(worker);
  }

  /** Adds a worker to the roster. A known worker keeps its name, whichever it has sent. */
  void register(FleetMember worker) {
    FleetMember known = byId.get(worker.id());
    if (known == null || known.warden().isEmpty()) {
      roster.register(
          known == null
              ? worker
              : new FleetMember(
                  known.name(), known.id(), "", worker.warden(), false, false, true, ""));
    }
  }

  /** Whether a connected worker has no whole entry in this copy. */
  public boolean lacksAWorker() {
    return workers
        .connectedCards()
        .map(card -> byId.get(card.node().value()))
        .anyMatch(known -> known == null || known.warden().isEmpty());
  }
}
