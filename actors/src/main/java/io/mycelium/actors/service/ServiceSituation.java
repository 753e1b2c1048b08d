package io.mycelium.actors.service;

import io.mycelium.actors.node.NodeKind;
import io.mycelium.actors.resident.Observation;
import io.mycelium.actors.resident.Target;
import io.mycelium.actors.task.FleetView.NodeFacts;
import io.mycelium.api.NodeId;
import io.mycelium.api.TaskId;
import io.mycelium.api.Version;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * What a service knows besides its state.
 *
 * @param nodes the members of the fleet
 * @param targets what the rule asks of each member
 * @param fallbacks the same for {@link ServiceState#fallback}; empty without one
 * @param observations of the tasks that have answered
 * @param reports the last of each reachable member
 * @param logIndex how far the release log is known
 */
record ServiceSituation(
    Map<NodeId, NodeFacts> nodes,
    Map<NodeId, Target> targets,
    Map<NodeId, Target> fallbacks,
    Map<TaskId, Observation> observations,
    Map<NodeId, MemberReport> reports,
    long logIndex,
    ServiceTimes times) {
  /** Failures are forgotten after this time, and their nodes are tried again. */
  static final Duration FORGET_AFTER = Duration.ofMinutes(10);

  Optional<Observation> of(Replica replica) {
    return Optional.ofNullable(observations.get(replica.task()));
  }

  boolean isSteady(Replica replica) {
    return replica.stage() == Replica.Stage.HEALTHY
        && isReachable(replica)
        && of(replica).filter(seen -> seen.isSteady(times.now())).isPresent();
  }

  boolean isReachable(Replica replica) {
    NodeFacts node = nodes.get(replica.node());
    return node != null && node.reachable();
  }

  long connections() {
    return reports.values().stream().mapToLong(MemberReport::connections).sum();
  }

  /** Whether every reachable member has sent a report that meets the condition. */
  boolean allReport(Predicate<MemberReport> condition) {
    return reports.values().stream().allMatch(condition)
        && nodes.values().stream()
            .allMatch(
                node -> !node.reachable() || node.worker() || reports.containsKey(node.node()));
  }

  /** The recent failures in a row. */
  Optional<Revisions.Failures> failures(ServiceState state) {
    return Optional.ofNullable(state.revisions().failing())
        .filter(last -> times.since(last).compareTo(FORGET_AFTER) < 0);
  }

  /** The revision that the rule asks of a node, whether it works or not. */
  private Optional<Revision> asked(ServiceState state, NodeId node) {
    return targets.get(node) instanceof Target.Wanted(Version version)
        ? Optional.of(new Revision(state.revisions().template(), version))
        : Optional.empty();
  }

  /** Whether the rule asks some node for this revision. */
  boolean isAsked(ServiceState state, Revision revision) {
    return revision.template() == state.revisions().template()
        && targets.containsValue(new Target.Wanted(revision.version()));
  }

  /** The revision that a replica on the node should run. */
  Optional<Revision> goal(ServiceState state, NodeId node) {
    return fallsBack(state, node)
        ? Optional.ofNullable(state.revisions().proven()).map(Revisions.Proven::revision)
        : asked(state, node);
  }

  /** Whether a rollback holds on the node: the rule asks for what was rejected, or for nothing. */
  boolean fallsBack(ServiceState state, NodeId node) {
    return state.revisions().rejected() != null
        && fallbacks.get(node) instanceof Target.Wanted
        && asked(state, node)
            .map(state.revisions()::isRejected)
            .orElse(targets.get(node) instanceof Target.Undecided);
  }

  /** Why a node can't start a replica now; empty if it can. */
  Optional<String> obstacle(ServiceState state, NodeFacts node) {
    if (node.kind() == NodeKind.HYPHA || node.capacity().memoryTotalBytes() == 0) {
      return Optional.of("not ready for tasks");
    }
    return targets.get(node.node()) instanceof Target.Undecided(String reason)
            && !fallsBack(state, node.node())
        ? Optional.of(reason)
        : exclusion(node);
  }

  private Optional<String> exclusion(NodeFacts node) {
    return switch (node.drained() ? new Target.Skipped("drained") : targets.get(node.node())) {
      case null -> Optional.empty();
      case Target.Unselected() -> Optional.of("not selected by the rule");
      case Target.Skipped(String reason) -> Optional.of(reason);
      case Target.Wanted _, Target.Undecided _ -> Optional.empty();
    };
  }

  /** Why a replica has to be replaced; empty if it need not. */
  Optional<String> outdated(ServiceState state, Replica replica) {
    NodeFacts node = nodes.get(replica.node());
    if (node == null || !node.reachable()) {
      return Optional.of("its node is unreachable");
    }
    Revision own = replica.revision();
    return exclusion(node)
        .map("its node can't keep it (%s)"::formatted)
        .or(
            () ->
                goal(state, replica.node())
                    .filter(goal -> !goal.equals(own))
                    .map(
                        goal ->
                            goal.template() == own.template()
                                ? "version %s replaces %s".formatted(goal.version(), own.version())
                                : "another rule applies"));
  }
}
