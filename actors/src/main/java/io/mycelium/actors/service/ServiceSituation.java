package io.mycelium.actors.service;

import io.mycelium.actors.node.NodeKind;
import io.mycelium.actors.placement.FleetView.NodeFacts;
import io.mycelium.actors.resident.Observation;
import io.mycelium.actors.resident.Target;
import io.mycelium.actors.service.Rejections.Rejection;
import io.mycelium.api.NodeId;
import io.mycelium.api.TaskId;
import io.mycelium.api.Version;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The inputs of a service's decisions, besides its state.
 *
 * @param nodes the members of the fleet
 * @param targets the rule's target on each member
 * @param fallback null without one
 * @param observations the last answer of each task that has answered
 * @param reports the last of each reachable member
 * @param logIndex how far the release log is known
 */
record ServiceSituation(
    Map<NodeId, NodeFacts> nodes,
    Map<NodeId, Target> targets,
    @Nullable Fallback fallback,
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

  boolean isDrained(NodeId id) {
    NodeFacts node = nodes.get(id);
    return node != null && node.drained();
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
  Optional<Revision> asked(ServiceState state, NodeId node) {
    return targets.get(node) instanceof Target.Wanted(Version version)
        ? Optional.of(new Revision(state.revisions().template(), version))
        : Optional.empty();
  }

  /** Whether the rule asks some node for this revision. */
  boolean isAsked(ServiceState state, Revision revision) {
    return revision.template() == state.revisions().template()
        && targets.containsValue(new Target.Wanted(revision.version()));
  }

  /** The revision that a replica on the node should run; never one that is rejected. */
  Optional<Revision> goal(ServiceState state, NodeId node) {
    return fallback != null && fallsBack(state, node)
        ? Optional.of(fallback.revision())
        : asked(state, node).filter(revision -> state.rejection(revision).isEmpty());
  }

  /** The rollback that holds on the node: the rule asks for a rejected revision, or for nothing. */
  Optional<Rejection> rejection(ServiceState state, NodeId node) {
    return targets.get(node) instanceof Target.Undecided
        ? state.revisions().rejections().latest()
        : asked(state, node).flatMap(state::rejection);
  }

  boolean fallsBack(ServiceState state, NodeId node) {
    return fallback != null && fallback.runsOn(node) && rejection(state, node).isPresent();
  }

  /** Why a node can't start a replica now; empty if it can. */
  Optional<String> obstacle(ServiceState state, NodeFacts node) {
    if (node.kind() == NodeKind.HYPHA || node.capacity().memoryTotalBytes() == 0) {
      return Optional.of("not ready for tasks");
    }
    if (goal(state, node.node()).isPresent()) {
      return exclusion(node);
    }
    return targets.get(node.node()) instanceof Target.Undecided(String reason)
        ? Optional.of(reason)
        : exclusion(node).or(() -> asked(state, node.node()).map(ServiceSituation::noFallback));
  }

  /** Why no node can start a replica; empty if one can. */
  Optional<String> noNode(ServiceState state) {
    List<String> obstacles =
        nodes.values().stream().flatMap(node -> obstacle(state, node).stream()).toList();
    return obstacles.size() < nodes.size()
        ? Optional.empty()
        : Optional.of(
            "no node can start a replica: "
                + String.join("; ", obstacles.stream().distinct().limit(3).toList()));
  }

  static String noFallback(Revision rejected) {
    return "version %s was rolled back, and no version that has worked is usable"
        .formatted(rejected.version());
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
                                : "another rule applies"))
        .or(() -> state.rejection(own).map(_ -> "its update was rolled back"))
        .or(
            () ->
                Optional.of("a restart was requested")
                    .filter(_ -> !state.restart().abandoned() && state.restart().follows(replica)));
  }
}
