package io.mycelium.actors.fleet;

import io.mycelium.actors.node.NodeState;
import io.mycelium.actors.witness.WitnessSet;
import io.mycelium.api.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/** The nodes' latest reports, and how long each lost sclerotium has been lost. */
final class NodeReports {
  /** A node that reports each second counts as silent after this time. */
  private static final Duration MAX_AGE = Duration.ofSeconds(5);

  private final FleetPorts ports;
  private final Membership membership;
  private final TrustScores trust;
  private final Map<NodeId, Heard> reports = new HashMap<>();
  private final Map<Start, Long> lostAtMs = new HashMap<>();

  /** For each node, the last incarnation that ended without an orderly stop. */
  private final Map<NodeId, Long> crashed = new HashMap<>();

  private long recoveredAtMs;
  private long quietSinceMs;

  private record Heard(FleetCommand.Report report, long atMs) {}

  private record Start(NodeId node, long incarnation) {}

  NodeReports(FleetPorts ports, Membership membership) {
    this.ports = ports;
    this.membership = membership;
    this.trust = new TrustScores(ports);
  }

  /** Starts all waits again: nothing is known about the time before a recovery. */
  void reset() {
    lostAtMs.clear();
    recoveredAtMs = nowMs();
    roleChanged();
  }

  /** Whether the supervisor has just recovered, and the reports of present nodes are still due. */
  boolean isIncomplete(FleetState state) {
    return nowMs() - recoveredAtMs < MAX_AGE.toMillis() / 2
        && !observe(state).heard().keySet().containsAll(FleetDecisions.present(state));
  }

  void roleChanged() {
    quietSinceMs = nowMs();
  }

  void heard(FleetCommand.Report report) {
    if (reports.size() < FleetDecisions.MAX_NODES || reports.containsKey(report.node())) {
      reports.put(report.node(), new Heard(report, nowMs()));
    }
  }

  /** Records how a node's last incarnation ended, according to its {@code NodeActor}. */
  void described(NodeId node, NodeState state) {
    if (state.lost() && !state.stopped().contains(state.incarnation())) {
      crashed.put(node, state.incarnation());
    }
  }

  void forget(NodeId node) {
    crashed.remove(node);
  }

  /** The last report of each node that is not silent. */
  List<FleetCommand.Report> recent() {
    long now = nowMs();
    reports.values().removeIf(heard -> now - heard.atMs() > MAX_AGE.toMillis());
    return reports.values().stream().map(Heard::report).toList();
  }

  Observation observe(FleetState state) {
    Map<NodeId, Vitals> heard = new HashMap<>();
    for (FleetCommand.Report report : recent()) {
      state
          .node(report.node())
          .filter(node -> node.standing() == FleetState.Standing.PRESENT)
          .filter(node -> node.memberUid() == report.memberUid())
          .ifPresent(node -> heard.put(report.node(), report.vitals()));
    }
    Set<NodeId> revoked = WitnessSet.revokedIn(ports.roles().verified().get());
    return new Observation(
        ports.clock().millis(),
        heard,
        absent(state, revoked),
        revoked,
        nowMs() - quietSinceMs,
        trust.current());
  }

  private Map<NodeId, Observation.Absence> absent(FleetState state, Set<NodeId> revoked) {
    List<Start> lost = new ArrayList<>();
    for (NodeId id : state.sclerotia()) {
      state
          .node(id)
          .filter(node -> node.standing() != FleetState.Standing.PRESENT)
          .ifPresent(node -> lost.add(new Start(id, node.incarnation())));
    }
    lostAtMs.keySet().retainAll(lost);
    long now = nowMs();
    Map<NodeId, Observation.Absence> absent = new HashMap<>();
    for (Start start : lost) {
      long since = lostAtMs.computeIfAbsent(start, first -> now);
      boolean expectedBack = !revoked.contains(start.node()) && isExpectedBack(start);
      absent.put(start.node(), new Observation.Absence(now - since, expectedBack));
    }
    return absent;
  }

  private boolean isExpectedBack(Start lost) {
    return !Objects.equals(crashed.get(lost.node()), lost.incarnation())
        || membership.current().stream().anyMatch(member -> member.node().equals(lost.node()))
        || recent().stream().anyMatch(report -> report.restarting().contains(lost.node()));
  }

  private long nowMs() {
    return TimeUnit.NANOSECONDS.toMillis(ports.nanos().getAsLong());
  }
}
